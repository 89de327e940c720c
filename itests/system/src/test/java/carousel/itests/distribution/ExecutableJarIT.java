package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Essential;
import carousel.itests.fixture.ShellConnection;
import carousel.itests.fixture.TestLogs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The executable jar unpacks itself into the user's cache and runs a normal node. */
@Essential
class ExecutableJarIT {
    @TempDir
    Path directory;

    @Test
    void runsNodeFromExecutableJar() throws Exception {
        Path configuration = directory.resolve("corosync.conf");
        Files.writeString(configuration, """
                totem {
                    version: 2
                    cluster_name: jar
                    transport: knet
                    interface {
                        linknumber: 0
                        mcastport: 45415
                    }
                }
                nodelist {
                    node {
                        ring0_addr: 127.0.0.1
                        name: here
                        nodeid: 7
                    }
                }
                system {
                    sched_rr: no
                }
                logging {
                    to_stderr: yes
                    to_syslog: no
                }
                """);
        Path state = directory.resolve("state");
        Path console = directory.resolve("console.log");
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-jar",
                System.getProperty("minimal.jar"),
                "-c",
                configuration.toString(),
                "--node",
                "here",
                "--state",
                state.toString(),
                "--parent-pipe");
        builder.environment().put("XDG_CACHE_HOME", directory.resolve("cache").toString());
        Process node = builder.redirectErrorStream(true)
                .redirectOutput(TestLogs.add(console))
                .start();
        try {
            Await.until("the node is ready", () -> Files.exists(state.resolve("ready")) || !node.isAlive());
            assertTrue(node.isAlive(), Files.readString(console));
            try (ShellConnection shell = new ShellConnection(state)) {
                assertTrue(shell.execute("carousel:ring").output().contains("7"), "the ring has its node");
            }
            try (Stream<Path> unpacked = Files.list(directory.resolve("cache/carousel"))) {
                assertEquals(1, unpacked.count());
            }
            node.destroy();
            Await.exit("the node", node);
            assertEquals(0, node.exitValue(), Files.readString(console));
        } finally {
            node.destroyForcibly().waitFor();
        }
    }
}
