package carousel.itests.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.traffic.GroupPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests failover, relaying and quarantine on real networks. Corosync daemons take part as the victim, its neighbours and
 * the representative; they have the lowest ids. Rings of three with a daemon have a token timeout of 1000 + 650 ms and a
 * consensus timeout of 1980 ms.
 */
class FailoverIT {
    /** Corosync's token and consensus timeouts, less the time for which an idle ring holds the token. */
    private static final Duration COROSYNC_SCHEDULE = Duration.ofMillis(1650 + 1980 - 303);

    @TempDir
    Path directory;

    private NamespaceRing ring;
    private int size;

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

    private void start(int daemons, int carouselNodes, int tokenMillis) throws IOException, InterruptedException {
        size = daemons + carouselNodes;
        ring = new NamespaceRing(
                directory,
                daemons,
                carouselNodes,
                "--token",
                Integer.toString(tokenMillis),
                "--set",
                "totem.quarantine_time=600000");
    }

    private String ringId(int nodeId) throws IOException {
        return ring.node(nodeId)
                .shell("carousel:ring")
                .lines()
                .filter(line -> line.startsWith("Ring "))
                .findFirst()
                .orElseThrow();
    }

    private String consensusTimeouts(int nodeId) throws IOException {
        return ring.node(nodeId).shell("cmapctl -m stats stats.srp.consensus_timeouts");
    }

    private void awaitLog(int nodeId, String text) throws InterruptedException {
        Await.until("node " + nodeId + " logs: " + text, () -> ring.log(nodeId).contains(text));
    }

    /** Returns the ids of all nodes except one, or of all nodes if {@code excluded} is 0. */
    private Integer[] allBut(int excluded) {
        return IntStream.rangeClosed(1, size)
                .filter(id -> id != excluded)
                .boxed()
                .toArray(Integer[]::new);
    }

    /** Cuts a node off until both sides have formed their rings, and returns how long the majority took. */
    private Duration isolate(int victim) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        String others = Arrays.stream(allBut(victim)).map(String::valueOf).collect(Collectors.joining(","));
        ring.cluster().run("partition", others, Integer.toString(victim));
        ring.awaitRing(allBut(victim));
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        ring.awaitRing(victim);
        ring.cluster().run("heal");
        return elapsed;
    }

    /**
     * Isolates a node twice, which quarantines it unless a daemon remains, and returns the shorter time to its
     * eviction. Once is enough if a busy machine has already made the node lose contact.
     */
    private Duration flap(int victim) throws IOException, InterruptedException {
        Duration once = isolate(victim);
        if (ring.node(ring.isReal(victim) ? size : victim).shell("quarantine").contains("node" + victim + " ")) {
            return once;
        }
        ring.awaitRing(allBut(0));
        Duration twice = isolate(victim);
        return once.compareTo(twice) < 0 ? once : twice;
    }

    /** Cuts the path between two neighbours, and checks that a message passes it without a ring change. */
    private void assertRelayed(int from, int to) throws IOException, InterruptedException {
        GroupPeer sender = ring.join(from, "failover", "sender");
        GroupPeer receiver = ring.join(to, "failover", "receiver");
        sender.awaitMembers(2);
        String before = ringId(from);
        ring.cluster().run("partition", Integer.toString(from), Integer.toString(to));
        sender.send(10, 1, "3000");
        receiver.awaitCount(10);
        awaitLog(from, "host: " + to + " does not respond on any link; relaying through host");
        assertEquals(before, ringId(from));
    }

    @Test
    void evictsQuarantinesReleasesAndRelays() throws Exception {
        start(0, 3, 3000);
        String timeoutsBefore = consensusTimeouts(2);

        flap(1);

        awaitLog(2, "Node 1 was removed from the ring: it has not responded");
        assertEquals(timeoutsBefore, consensusTimeouts(2));
        awaitLog(3, "Node 1 is quarantined");
        ring.awaitRing(2, 3);
        ring.node(3).shell("quarantine release 1");
        ring.awaitRing(1, 2, 3);
        assertRelayed(2, 3);
    }

    /** The daemon is the representative, and the neighbour of one end of the broken path. */
    @Test
    void relaysBetweenCarouselNodesInARingWithADaemon() throws Exception {
        start(1, 3, 3000);
        assertRelayed(2, 3);
        ring.awaitRing(1, 2, 3, 4);
    }

    /** One daemon is the victim, and the other is its neighbour and the representative. */
    @Test
    void evictsADaemonBesideAnotherOnCorosyncsSchedule() throws Exception {
        start(2, 1, 1000);

        Duration elapsed = isolate(2);

        assertTrue(elapsed.compareTo(COROSYNC_SCHEDULE) >= 0, elapsed.toString());
        ring.awaitRing(1, 2, 3);
    }

    @Test
    void evictsFlappingDaemonOnCorosyncsSchedule() throws Exception {
        start(1, 2, 1000);

        Duration fastest = flap(1);

        assertTrue(fastest.compareTo(COROSYNC_SCHEDULE) >= 0, fastest.toString());
        awaitLog(3, "Node 1 is quarantined");
        ring.node(3).shell("quarantine release 1");
        ring.awaitRing(1, 2, 3);
    }

    /** The daemons are the victim's neighbours, and one is the representative. */
    @Test
    void flappingNodeRejoinsDaemonsWithoutQuarantine() throws Exception {
        start(2, 1, 1000);

        Duration fastest = flap(3);

        assertTrue(fastest.compareTo(COROSYNC_SCHEDULE) >= 0, fastest.toString());
        ring.awaitRing(1, 2, 3);
        assertFalse(ring.log(3).contains("is quarantined"), ring.log(3));
    }
}
