package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Essential;
import carousel.itests.fixture.ShellConnection;
import carousel.itests.fixture.TestLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The executable jar unpacks itself into the user's cache and runs a normal node. */
@Essential
class ExecutableJarIT {
    @TempDir
    Path directory;

    @Test
    void keepsItsFilesAcrossAnUpgradeAndACleanedCache() throws Throwable {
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
        Path state = directory.resolve("kept/carousel/state");
        Path cache = directory.resolve("cache/carousel");
        Path earlier = cache.resolve("carousel-minimal-0.8.0-0123456789abcdef");

        // Release 0.8.0 ran with the state in the directory of its build.
        run(
                earlier.resolve("state"),
                () -> {
                    Process second = start("second.log");
                    try {
                        Await.exit("the second node", second);
                    } finally {
                        second.destroyForcibly().waitFor();
                    }
                    String errors = Files.readString(directory.resolve("second.log"));
                    assertTrue(errors.contains("a running node uses " + earlier.resolve("state")), errors);
                },
                "--state",
                earlier.resolve("state").toString());
        Files.writeString(earlier.resolve("state/marker"), "kept");
        Files.writeString(
                Files.createDirectory(earlier.resolve("etc")).resolve("jvm.options"),
                Files.readString(Path.of(System.getProperty("standard.dir"), "defaults/jvm.options")));

        Executable check = () -> {
            assertEquals("kept", Files.readString(state.resolve("marker")));
            try (ShellConnection shell = new ShellConnection(state)) {
                assertTrue(shell.execute("carousel:ring").output().contains("7"), "the ring has its node");
            }
            assertTrue(Files.exists(state.resolveSibling("etc/jvm.options")));
        };
        run(state, check);
        Files.move(cache, directory.resolve("cleaned"));
        run(state, check);
        try (Stream<Path> unpacked = Files.list(cache)) {
            assertEquals(1, unpacked.count());
        }
    }

    private Process start(String log, String... options) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-jar",
                System.getProperty("minimal.jar"),
                "-c",
                directory.resolve("corosync.conf").toString(),
                "--node",
                "here",
                "--parent-pipe");
        builder.command().addAll(List.of(options));
        builder.environment().put("XDG_CACHE_HOME", directory.resolve("cache").toString());
        builder.environment().put("XDG_STATE_HOME", directory.resolve("kept").toString());
        return builder.redirectErrorStream(true)
                .redirectOutput(TestLogs.add(directory.resolve(log)))
                .start();
    }

    /** Starts a node, runs the check when the node is ready in {@code state}, and stops the node. */
    private void run(Path state, Executable check, String... options) throws Throwable {
        Path console = directory.resolve("console.log");
        Process node = start("console.log", options);
        try {
            Await.until("the node is ready", () -> Files.exists(state.resolve("ready")) || !node.isAlive());
            assertTrue(node.isAlive(), Files.readString(console));
            check.execute();
            node.destroy();
            Await.exit("the node", node);
            assertEquals(0, node.exitValue(), Files.readString(console));
        } finally {
            node.destroyForcibly().waitFor();
        }
    }
}
