package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Essential;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.TestLogs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The demo as a user sees it, on a terminal and in a pipe. */
class DemoIT {
    private static final Path DISTRIBUTION = Path.of(System.getProperty("standard.dir"));

    /** Exceeds the demo's own timeouts for the start of its nodes and for their first balance. */
    private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(200);

    @TempDir
    Path temporary;

    private Process start(Path output, int seconds) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                DISTRIBUTION.resolve("bin/carousel-demo").toString(), "--seconds", Integer.toString(seconds));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment()
                .put("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=" + Files.createDirectory(temporary.resolve("tmp")));
        return builder.redirectErrorStream(true)
                .redirectOutput(TestLogs.add(output))
                .start();
    }

    /** Presses a key, and waits for new output from the demo. */
    private static void press(Process demo, Path output, String key, String... said) throws Exception {
        int before = Math.max(0, read(output).length() - 1); // the end of the last line begins the next one
        demo.getOutputStream().write((key + "\n").getBytes(StandardCharsets.US_ASCII));
        demo.getOutputStream().flush();
        awaitOutput(output, before, said);
    }

    /** Waits for lines with these prefixes, in this order. */
    private static void awaitOutput(Path output, int from, String... said) throws Exception {
        int at = from;
        for (String line : said) {
            at = awaitText(output, at, "\n" + line) + 1;
        }
    }

    /** Waits for a string, and returns its position. */
    private static int awaitText(Path output, int from, String text) throws Exception {
        Await.until("the demo prints " + text, OUTPUT_TIMEOUT, () -> {
            String all = read(output);
            if (all.indexOf(text, from) < 0) {
                // Maven's summary shows only the first line of a message.
                throw new IllegalStateException(all.replaceAll("\\R+", " | "));
            }
            return true;
        });
        return read(output).indexOf(text, from);
    }

    @Test
    @Soak.Console
    void balancesStayEqualAfterLinkCutPartitionAndRestart() throws Exception {
        Path output = temporary.resolve("output");
        String allEqual = "savings: equal on node1, node2, node3: ";
        Process demo = start(output, 150);
        try {
            // The demo polls twice a second, and a link has a longer timeout in its first ten seconds (knet-wire 4.2).
            awaitOutput(output, 0, Collections.nCopies(25, allEqual).toArray(String[]::new));
            int whole = read(output).length();
            press(demo, output, "c", "demo: link 0 is cut", "node1 link 0 to node2: disconnected", allEqual, allEqual);
            press(demo, output, "h", "demo: healed", "node1 link 0 to node2: connected", allEqual);
            assertFalse(read(output).substring(whole).contains(" ring: "), () -> "no new ring: " + read(output));
            press(demo, output, "p", "savings: the cluster is in 2 partitions");
            press(demo, output, "h", "demo: healed", allEqual, allEqual);
            press(demo, output, "k", "demo: node3 is killed", "node3 ring: gone", "savings: equal on node1, node2: ");
            press(demo, output, "h", "demo: healed", "node3 ring: ", allEqual, allEqual);
            demo.getOutputStream().write("q\n".getBytes(StandardCharsets.US_ASCII));
            demo.getOutputStream().flush();
            Await.exit("the demo", demo);
        } finally {
            demo.destroy();
        }
        String said = read(output);
        assertEquals(0, demo.exitValue(), said);
        assertFalse(said.contains("DIFFERENT"), said);
        assertTrue(
                said.stripTrailing()
                        .lines()
                        .reduce((before, last) -> last)
                        .orElse("")
                        .matches("savings: nothing lost: every operation was applied on node1, node2, node3:"
                                + " [0-9]+ operations, balance [0-9]+"),
                said);
        try (Stream<Path> left = Files.list(temporary.resolve("tmp"))) {
            assertEquals(
                    List.of(),
                    left.filter(path -> path.toString().contains("carousel-demo"))
                            .toList());
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** In full-screen mode the demo reads Ctrl-C as a key, so no signal terminates the calling script. */
    @Essential
    @Test
    @Tag("long")
    void ctrlCRestoresTerminal() throws Exception {
        String output = interrupt("", "qual on"); // The text contains colour codes.
        assertTrue(
                output.lastIndexOf("\u001b[?1049l") > output.lastIndexOf("\u001b[?1049h"),
                "the screen is back: " + output);
        assertTrue(
                output.lastIndexOf("\u001b[?25h") > output.lastIndexOf("\u001b[?25l"), "the cursor is back: " + output);
    }

    /** Before full-screen mode, Ctrl-C is a signal, which the nodes ignore. */
    @Test
    @Soak.Console
    void ctrlCDuringStartupExitsCleanly() throws Exception {
        String output = interrupt("trap : INT; ", "starting three nodes");
        assertFalse(output.contains("carousel-demo: "), output);
    }

    /** Presses Ctrl-C once the demo has printed a string, and returns the whole terminal output. */
    private String interrupt(String before, String awaited) throws Exception {
        Path script = Path.of("/usr/bin/script");
        assumeTrue(Files.isExecutable(script), "script(1) is not installed, which gives a program a terminal");
        Path location = Files.createDirectory(temporary.resolve("with a blank"));
        NodeProcess.unpack(Path.of(System.getProperty("full.archive")), location);
        Path output = temporary.resolve("terminal");
        String settings = "stty -a | md5sum";
        String line = before + settings + "; '" + location + "/bin/carousel-demo'; echo \"status $?\"; " + settings;
        // a build in the background ignores SIGINT, and so would all that it starts
        ProcessBuilder builder = new ProcessBuilder(
                "env", "--default-signal=INT", script.toString(), "-q", "-f", "-c", line, "/dev/null");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("TERM", "xterm");
        // Shells differ in whether they outlive a signal that their program has caught.
        builder.environment().put("SHELL", "/bin/sh");
        Process terminal = builder.redirectErrorStream(true)
                .redirectOutput(TestLogs.add(output))
                .start();
        try {
            awaitText(output, 0, awaited);
            terminal.getOutputStream().write(3);
            terminal.getOutputStream().flush();
            Await.exit("the demo", terminal);
        } finally {
            terminal.destroy();
        }
        String said = read(output);
        assertTrue(said.contains("status 0"), said);
        List<String> modes = said.lines().filter(text -> text.endsWith("  -")).toList();
        assertEquals(2, modes.size(), said);
        assertEquals(modes.get(0), modes.get(1), "settings of the terminal");
        return said;
    }

    @Test
    void killedDemoLeavesNoNode() throws Exception {
        Path output = temporary.resolve("killed");
        Process demo = start(output, 60);
        try {
            Await.until("three nodes run", OUTPUT_TIMEOUT, () -> read(output).contains("savings: equal"));
            List<ProcessHandle> nodes = demo.descendants().toList();
            assertTrue(nodes.size() >= 3, () -> nodes + ": " + read(output));
            demo.destroyForcibly();
            Await.until("all of them are gone", () -> nodes.stream().noneMatch(ProcessHandle::isAlive));
        } finally {
            demo.destroyForcibly();
        }
    }
}
