package carousel.itests.hotswap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Deployment;
import carousel.itests.fixture.NamespaceRing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys a third-party cluster service ({@code samples/map}) to running nodes in a ring with a Corosync daemon. */
class HotServiceIT {
    private static final Path MAP = Path.of(System.getProperty("map.jar"));
    private static final int NODES = 3;

    @TempDir
    Path directory;

    private NamespaceRing ring;

    /** Starts the ring. Node 1 is a Corosync daemon, and the others run the service. */
    private void start() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        ring = new NamespaceRing(directory, 1, NODES - 1, "--token", "3000");
        for (int id = 2; id <= NODES; id++) {
            Deployment.drop(ring.node(id), MAP);
        }
        for (int id = 2; id <= NODES; id++) {
            Deployment.awaitProvider(ring.node(id), "service", "map");
        }
    }

    @AfterEach
    void stopAll() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    private void put(int id, String key, String value) throws IOException {
        assertEquals("done", ring.node(id).shell("carousel:map put " + key + " " + value));
    }

    private void awaitMap(String text, int... ids) throws InterruptedException {
        for (int id : ids) {
            Await.until("node " + id + " has the map " + text, () -> {
                String map = ring.node(id).shell("carousel:map");
                if (!map.equals(text)) {
                    throw new IllegalStateException(map);
                }
                return true;
            });
        }
    }

    /** A Corosync daemon ignores the service's messages and still completes each synchronisation. */
    @Test
    void corosyncDaemonIgnoresService() throws Exception {
        start();
        put(2, "colour", "red");
        awaitMap("colour = red", 2, 3);
        ring.kill(1);
        ring.awaitRing(2, 3);
        put(3, "shape", "round");
        ring.start(1);
        ring.awaitRing(1, 2, 3);
        ring.kill(3);
        ring.awaitRing(1, 2);
        ring.start(3);
        ring.awaitRing(1, 2, 3);
        awaitMap("colour = red\nshape = round", 2, 3);
        assertNoExceptions();
    }

    private void assertNoExceptions() throws IOException {
        for (int id = 1; id <= NODES; id++) {
            assertFalse(ring.log(id).contains("Exception"), "see the log of node " + id + " in " + directory);
        }
    }
}
