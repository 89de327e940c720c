package carousel.itests.ring;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.Soak;
import carousel.itests.fixture.traffic.GroupPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests failover and quarantine on real networks, with and without Corosync daemons. The daemons have the lowest ids. All
 * rings have three nodes, a token timeout of 1000 + 650 ms and a consensus timeout of 1980 ms.
 */
@Soak
class FailoverIT {
    /** Corosync's token and consensus timeouts, less the time for which an idle ring holds the token. */
    private static final Duration COROSYNC_SCHEDULE = Duration.ofMillis(1650 + 1980 - 303);

    @TempDir
    Path directory;

    private NamespaceRing ring;

    @BeforeEach
    void checkMachine() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
    }

    @AfterEach
    void stopAll() throws IOException, InterruptedException {
        if (ring != null) {
            ring.close();
        }
    }

    private void start(int daemons) throws IOException, InterruptedException {
        ring = new NamespaceRing(
                directory,
                daemons,
                3 - daemons,
                "--set",
                "totem.failure_detection=adaptive",
                "--set",
                "totem.quarantine_time=600000");
    }

    private void awaitLog(int nodeId, String text) throws InterruptedException {
        Await.until(
                "node " + nodeId + " logs: " + text,
                NamespaceRing.TIMEOUT,
                () -> ring.log(nodeId).contains(text));
    }

    /** Cuts a node off until both sides have formed their rings, and returns how long the majority took. */
    private Duration isolate(int victim, int first, int second) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        ring.cluster().run("partition", first + "," + second, Integer.toString(victim));
        ring.awaitRing(first, second);
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        ring.awaitRing(victim);
        ring.cluster().run("heal");
        return elapsed;
    }

    /** Isolates a node twice, which quarantines it, and returns the shorter time to its eviction. */
    private Duration flap(int victim, int first, int second) throws IOException, InterruptedException {
        Duration once = isolate(victim, first, second);
        ring.awaitRing(1, 2, 3);
        Duration twice = isolate(victim, first, second);
        return once.compareTo(twice) < 0 ? once : twice;
    }

    @Test
    void evictsWithoutConsensusTimeoutAndQuarantinesUntilReleased() throws Exception {
        start(0);

        flap(1, 2, 3);

        assertTrue(ring.log(2).contains("Node 1 was removed from the ring: it has not responded"), ring.log(2));
        assertTrue(ring.node(2)
                .shell("cmapctl -m stats stats.srp.consensus_timeouts")
                .contains("= 0"));
        awaitLog(2, "Node 1 is quarantined");
        ring.awaitRing(2, 3);
        ring.node(3).shell("quarantine release 1");
        ring.awaitRing(1, 2, 3);
    }

    /** The daemon is both the victim and the representative. */
    @Test
    void evictsLossyDaemonOnCorosyncsScheduleAndKeepsItOut() throws Exception {
        start(1);
        GroupPeer sender = ring.join(2, "failover", "sender");

        ring.cluster().run("loss", "30", "--from", "1");
        ring.cluster().run("loss", "30", "--to", "1");
        sender.send(1, 1, "64");

        awaitLog(2, "Node 1 is quarantined");
        ring.awaitRing(2, 3);
        ring.awaitRing(1);
        sender.send(200, 2, "64");
        sender.awaitCount(201, NamespaceRing.TIMEOUT);
        assertTrue(ring.log(2).contains("token timed out (1650ms)"), ring.log(2));
        assertFalse(ring.log(1).contains("Received message"), ring.log(1));
    }

    @Test
    void evictsFlappingDaemonOnCorosyncsSchedule() throws Exception {
        start(1);

        Duration fastest = flap(1, 2, 3);

        assertTrue(fastest.compareTo(COROSYNC_SCHEDULE) >= 0, fastest.toString());
        awaitLog(2, "Node 1 is quarantined");
        ring.node(3).shell("quarantine release 1");
        ring.awaitRing(1, 2, 3);
    }

    /** The daemons are the victim's neighbours, and one is the representative. */
    @Test
    void flappingNodeStaysAwayFromDaemonsUntilTheyNeedItsVote() throws Exception {
        start(2);

        Duration fastest = flap(3, 1, 2);

        assertTrue(fastest.compareTo(COROSYNC_SCHEDULE) >= 0, fastest.toString());
        awaitLog(3, "Node 3 (this node) is quarantined");
        ring.awaitRing(1, 2);
        ring.kill(2);
        ring.awaitRing(1, 3);
    }
}
