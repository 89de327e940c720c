package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.TestLogs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./carousel demo maglev}, without a terminal and with one. */
class MaglevDemoIT {
    private static final String DEMO = MaglevLab.COMMANDS.resolve("maglev-demo").toString();

    @TempDir
    Path directory;

    @TempDir
    Path terminal;

    @Test
    void completesDownloadsAndCleansUp() throws Exception {
        Optional<String> missing = MaglevLab.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        NodeProcess.unpack(Path.of(System.getProperty("full.archive")), directory);
        ProgramRun demo = ProgramRun.of(directory, List.of(DEMO, directory.toString(), "--seconds", "15"));
        assertEquals(0, demo.status(), demo::toString);
        List<String> printed = demo.output().lines().toList();
        String last = printed.get(printed.size() - 1);
        assertTrue(
                last.matches("balancers m1 m2 \\| new connections: b[1-3] .*complete [1-9][0-9]*, broken 0"),
                demo::toString);
        ProgramRun namespaces = ProgramRun.of(directory, List.of("ip", "netns", "list"));
        assertFalse(namespaces.output().contains("demo"), namespaces::toString);
    }

    /** Presses a key, and waits until the following output matches the pattern. */
    private static void press(Process demo, Path output, String key, String part) throws Exception {
        int before = Files.readString(output).length();
        demo.getOutputStream().write(key.getBytes(StandardCharsets.US_ASCII));
        demo.getOutputStream().flush();
        // The first wait includes the start of five JVMs, three of which compile the backend from its source.
        Await.until("the demo answers to \"" + key + "\"", () -> {
            String printed = Files.readString(output).substring(before);
            if (!Pattern.compile(part).matcher(printed).find()) {
                throw new IllegalStateException(printed);
            }
            return true;
        });
    }

    @Test
    @Soak.Console
    void keysKillAndRestartProcesses() throws Exception {
        Optional<String> missing = MaglevLab.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path script = Path.of("/usr/bin/script");
        assumeTrue(Files.isExecutable(script), "script(1) is not installed, which gives a program a terminal");
        NodeProcess.unpack(Path.of(System.getProperty("full.archive")), directory);
        Path output = terminal.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                script.toString(), "-q", "-e", "-f", "-c", "'" + DEMO + "' '" + directory + "'", "/dev/null");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("SHELL", "/bin/sh");
        Process demo = builder.redirectErrorStream(true)
                .redirectOutput(TestLogs.add(output))
                .start();
        try {
            press(demo, output, "", "balancers m1 m2 \\| new connections: b1 .*b2 .*b3 ");
            press(demo, output, "m", "balancers m2 \\| .*complete [1-9][0-9]*, broken 0");
            press(demo, output, "b", "(balancers m2 \\| new connections: b1 . times  b2 . times  \\| .*\\R){4}");
            press(demo, output, "h", "balancers m1 m2 \\| new connections: .*b3 ");
            demo.getOutputStream().write('q');
            demo.getOutputStream().flush();
            Await.exit("the demo", demo);
        } finally {
            demo.destroy();
        }
        assertEquals(0, demo.exitValue(), Files.readString(output));
    }
}
