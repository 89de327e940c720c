package carousel.itests.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.SingleNodeCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a supervised application inherits from a node that was started without a locale and with ignored signals. */
class ApplicationEnvironmentIT {
    private static final String NODE_VARIABLES = "(NOTIFY_SOCKET|WATCHDOG_|MALLOC_|_JAVA_|LC_|LANG|CAROUSEL_(?!SAM)).*";

    @Test
    void applicationGetsTheSettingsOfTheAdministratorAndNothingOfTheNode(@TempDir Path directory) throws Exception {
        // The shell creates the working directory, because the JVM of this test may have no UTF-8 locale.
        String create = "mkdir \"$0/$(printf 'b\\303\\274ro')\"";
        assertEquals(
                0,
                new ProcessBuilder("sh", "-c", create, directory.toString())
                        .start()
                        .waitFor());
        SingleNodeCluster.configure(directory, """
                sam {
                	application {
                		name: app
                		command: sh -c 'echo "$0 in $(pwd -P)"; env; echo done' m\u00fcller
                		working_dir: %s/b\u00fcro
                		recovery: quit
                		environment {
                			GREETING: gr\u00fcn
                		}
                	}
                	application {
                		name: signals
                		command: grep Sig[BI] /proc/self/status
                		recovery: quit
                	}
                }
                """.formatted(directory));
        NodeProcess node = new NodeProcess(
                Path.of(System.getProperty("standard.dir")),
                directory.resolve("home"),
                List.of(
                        "env",
                        "-i",
                        "--ignore-signal=USR1",
                        "PATH=" + System.getenv("PATH"),
                        "JAVA_HOME=" + System.getProperty("java.home"),
                        "MALLOC_ARENA_MAX=3",
                        "NOTIFY_SOCKET=" + directory.resolve("notify"),
                        "WATCHDOG_USEC=1000000"),
                "--node",
                "one",
                "-c",
                directory.resolve("corosync.conf").toString());
        try {
            List<String> lines = awaitOutput(node, "app", "done");
            assertEquals("m\u00fcller in " + directory.toRealPath() + "/b\u00fcro", lines.get(0));
            assertTrue(lines.contains("GREETING=gr\u00fcn"), lines::toString);
            assertEquals(
                    List.of("MALLOC_ARENA_MAX=3"),
                    lines.stream().filter(line -> line.matches(NODE_VARIABLES)).toList());
            List<String> signals = awaitOutput(node, "signals", "SigIgn");
            assertEquals("SigBlk:\t0000000000000000", signals.get(0));
            // The C library ignores its own signals, 32 and 33, in every process that it spawns.
            assertTrue(signals.get(1).matches("SigIgn:\t0000000(18|00)0000000"), signals::toString);
        } finally {
            node.close();
        }
    }

    private static List<String> awaitOutput(NodeProcess node, String name, String lastLine) throws Exception {
        Path file = node.state().resolve("sam").resolve(name).resolve("output.log");
        Await.until(
                name + " has written " + lastLine,
                () -> Files.exists(file) && Files.readString(file).contains("\n" + lastLine));
        return Files.readAllLines(file, StandardCharsets.UTF_8);
    }
}
