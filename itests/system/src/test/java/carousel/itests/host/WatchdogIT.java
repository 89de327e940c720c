package carousel.itests.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.SingleNodeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the watchdog on a running node. The device is a regular file, so the test cannot reset the machine. */
class WatchdogIT {
    @TempDir
    Path directory;

    private Path device;
    private NodeProcess node;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        device = Files.createFile(directory.resolve("watchdog"));
        node = SingleNodeCluster.start(directory, """
                resources {
                	watchdog_device: %s
                	watchdog_timeout: 2
                	system {
                		memory_used {
                			recovery: watchdog
                		}
                	}
                }
                """.formatted(device));
    }

    @AfterEach
    void end() throws InterruptedException {
        if (node != null) {
            node.close();
        }
    }

    private void awaitMissedKeepalives(int count) throws InterruptedException {
        Await.until(
                "the node has not tickled its watchdog " + count + " times",
                () -> node.log()
                                .lines()
                                .filter(line -> line.endsWith("NOT tickling the watchdog!"))
                                .count()
                        >= count);
    }

    @Test
    void sendsKeepalivesUntilResourceFailsAndDisarmsOnStop() throws Exception {
        Await.until("the device is tickled", () -> Files.size(device) >= 3);
        node.shell("carousel:cmapctl -s resources.system.memory_used.max str 0"); // every machine uses more
        awaitMissedKeepalives(1);
        int keepalives = (int) Files.size(device);
        awaitMissedKeepalives(3);
        for (String bundle : List.of("carousel.service.cmap", "carousel.service.mon")) {
            node.shell(
                    "felix:update " + bundle + " " + NamespaceRing.jar(bundle).toUri());
        }
        Await.until(
                "the watchdog service is loaded again",
                () -> node.log().split("engine loaded: corosync watchdog service", -1).length > 2);
        assertEquals(0, node.stop(), () -> node.log());
        byte[] written = new byte[keepalives + 1];
        written[keepalives] = 'V';
        assertArrayEquals(written, Files.readAllBytes(device));
    }

    private Stream<ProcessHandle> keepers() {
        return ProcessHandle.allProcesses().filter(process -> {
            Path entry = Path.of("/proc/" + process.pid());
            try {
                return Files.readString(entry.resolve("cmdline")).startsWith("@carousel-watchdog")
                        && Files.isSameFile(entry.resolve("fd/3"), device)
                        && Files.exists(entry.resolve("fd/4"));
            } catch (IOException e) {
                return false;
            }
        });
    }

    private ProcessHandle awaitKeeper() throws InterruptedException {
        Await.until("a keeper has the device", () -> keepers().count() == 1);
        return keepers().findAny().orElseThrow();
    }

    @Test
    void replacesAKilledKeeperAndLeavesNoneAfterACleanStop() throws Exception {
        ProcessHandle first = awaitKeeper();
        first.destroyForcibly();
        Await.until("the node has reaped the keeper", () -> !first.isAlive());
        awaitKeeper();
        assertEquals(0, node.stop(), () -> node.log());
        assertEquals(List.of(), keepers().toList());
    }

    @Test
    void keeperOutlivesTheNodeByTheResetTimeAndDoesNotDisarm() throws Exception {
        ProcessHandle keeper = awaitKeeper();
        long killNanos = System.nanoTime();
        keeper.parent().orElseThrow().destroyForcibly();
        keeper.destroy();
        Await.until("the keeper has exited", () -> keepers().findAny().isEmpty());
        assertTrue(System.nanoTime() - killNanos >= Duration.ofSeconds(4).toNanos());
        assertFalse(Files.readString(device).contains("V"));
    }

    @Test
    void killedNodeLeavesTheDeviceArmedAndItsSuccessorWaitsForTheReset() throws Exception {
        node.awaitMembers(1);
        Await.until("the device is tickled", () -> Files.size(device) >= 1);
        try {
            node.shell("carousel:kill 1");
        } catch (IOException e) {
            // The node may exit before it responds. The exit status shows whether the command had its effect.
        }
        assertEquals(255, node.awaitExit(), () -> node.log());
        assertFalse(Files.readString(device).contains("V"), () -> node.log());
        assertFalse(node.log().contains("RejectedExecutionException"), () -> node.log());

        int firstLogLength = node.log().length();
        Files.write(device, new byte[0]);
        node.restart();
        Await.until("the device is tickled again", () -> Files.size(device) >= 1);
        assertEquals(0, node.stop(), () -> node.log());
        String log = node.log().substring(firstLogLength);
        assertTrue(log.matches("(?s).*left the watchdog armed.*has not reset this machine.*being tickled.*"), log);
        assertTrue(Files.readString(device).endsWith("V"), log);
        try (Stream<Path> files = Files.list(node.state())) {
            assertEquals(
                    List.of(),
                    files.filter(file -> file.getFileName().toString().startsWith("watchdog-armed"))
                            .toList());
        }
    }
}
