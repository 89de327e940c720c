package carousel.itests.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Alone;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProbeBundle;
import carousel.itests.fixture.ShellConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node whose event loop dies must exit, so that its service manager restarts it. The test runs alone, because the
 * exit timeout stretches on a busy machine.
 */
@Alone
class LoopIT {
    private static final List<String> OWN_NETWORK =
            List.of("unshare", "-n", "sh", "-c", "ip link set lo up; exec \"$@\"", "sh");

    @TempDir
    Path directory;

    private NodeProcess node;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        Optional<String> missing = CorosyncCluster.missingForNamespaces();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path file = directory.resolve("corosync.conf");
        Files.writeString(file, """
                totem {
                	version: 2
                	cluster_name: loop
                	transport: knet
                }
                nodelist {
                	node {
                		name: one
                		nodeid: 1
                		ring0_addr: 127.0.0.1
                	}
                }
                system {
                	state_dir: %s
                }
                logging {
                	to_syslog: no
                }
                """.formatted(directory));
        node = new NodeProcess(
                Path.of(System.getProperty("standard.dir")),
                directory.resolve("home"),
                OWN_NETWORK,
                "--node",
                "one",
                "-c",
                file.toString());
    }

    @AfterEach
    void end() throws InterruptedException {
        if (node != null) {
            node.close();
        }
    }

    private void killLoop() {
        try (ShellConnection shell = new ShellConnection(node.state())) {
            String loop = "$.context getservice ($.context getservicereference carousel.api.loop.EventLoop)";
            assertEquals(0, shell.execute("addcommand loop (" + loop + ")").status());
            shell.execute("(loop:netty) shutdown"); // The node may exit before it responds.
        } catch (IOException e) {
            // The node has exited.
        }
    }

    @Test
    void exitsWith15IfLoopDies() throws Exception {
        killLoop();
        assertEquals(15, node.awaitExit(), node::log);
        assertTrue(node.log().contains("The event loop has died."), node::log);
        assertTrue(node.log().contains("The flight data are in " + directory), node::log);
        assertFalse(node.log().contains("exiting normally"), node::log);
    }

    @Test
    void requestedStopInterruptsBundleThatWaits() throws Exception {
        Path markerFile = directory.resolve("started");
        ProbeBundle.drop(node.deploy().resolve("probe.jar"), ProbeBundle.HANGS_ON_STOP, markerFile);
        Await.until("the bundle is active", () -> Files.exists(markerFile));
        assertEquals(0, node.stop(), node::log);
        assertTrue(node.log().contains("so the node interrupts it"), node::log);
        assertTrue(node.log().contains("exiting normally"), node::log);
    }

    @Test
    void exitsDespiteBundleThatDoesNotStop() throws Exception {
        Path markerFile = directory.resolve("told");
        ProbeBundle.drop(node.deploy().resolve("probe.jar"), ProbeBundle.HANGS_ON_STOP, markerFile);
        Await.until("the bundle is active", () -> Files.exists(markerFile));
        killLoop();
        assertEquals(15, node.awaitExit(), node::log);
        assertTrue(node.log().contains("bundles did not stop within"), node::log);
    }
}
