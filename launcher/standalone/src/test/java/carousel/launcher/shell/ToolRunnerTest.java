package carousel.launcher.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.text.ShellFrame;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the command line that a standalone tool sends to the node. */
class ToolRunnerTest {
    @Test
    void quotesArgumentsWithAnyCharacters() {
        assertEquals(
                "tool_directory='/a b'; cmapctl '-s' 'abc.s' 'str' 'it'\\''s $x \"q\" \\'",
                ToolRunner.line("cmapctl", List.of("-s", "abc.s", "str", "it's $x \"q\" \\"), Path.of("/a b"), null));
    }

    @Test
    void forwardsStandardInput() {
        assertEquals(
                "tool_directory='/'; tool_input='68690a'; cmapctl '-s' 'abc.b' 'bin' '-'",
                ToolRunner.line(
                        "cmapctl",
                        List.of("-s", "abc.b", "bin", "-"),
                        Path.of("/"),
                        "hi\n".getBytes(StandardCharsets.US_ASCII)));
    }

    @Test
    void endOfInputStopsOnlyTrackingCommands(@TempDir Path state) throws Exception {
        try (FakeShell shell = new FakeShell(state, client -> {
                    ShellFrame.read(client);
                    FakeShell.send(client, ShellFrame.OUTPUT, "GRP_NAMEtPIDtNODEID");
                    FakeShell.sendStatus(client, 0);
                    // Nothing more is sent by a client that reads no input.
                    assertThrows(IOException.class, () -> ShellFrame.read(client));
                });
                ShellConnection connection = shell.connect()) {
            ToolRunner run = new ToolRunner(connection, InputStream.nullInputStream());
            assertEquals(
                    0,
                    run.run(
                            "cpgtool",
                            List.of("-dt"),
                            Path.of("/"),
                            OutputStream.nullOutputStream(),
                            OutputStream.nullOutputStream()));
        }
    }

    @Test
    void recognizesLiveViews() {
        for (String line : List.of("watch", " carousel:watch --count 3", "watch\t-h")) {
            assertTrue(TerminalRunner.isEndedByKey(line), line);
        }
        for (String line : List.of("watcher", "cpg watch", "watch | grep x", "ring; watch", "other:watch")) {
            assertFalse(TerminalRunner.isEndedByKey(line), line);
        }
    }
}
