package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.RingCandidates;
import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.knet.KnetSettings;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualNetwork;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the links to a returning node come up, if node 1 is a daemon (knet-wire 4.4). */
class AmongDaemonsTest {
    /** A daemon needs three pongs, and pings every 800 ms. */
    private static final long PERIOD_MILLIS = 800;

    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network = new VirtualNetwork(clock, 1);
    private final Ring ring = new Ring();
    private final TestNode member = start(2);

    private static final class Ring implements HeartbeatUser, RingCandidates {
        final Set<Integer> candidates = new HashSet<>(Set.of(1, 2));

        @Override
        public boolean isCandidate(int nodeId) {
            return candidates.contains(nodeId);
        }

        @Override
        public void heartbeat() {}

        @Override
        public void writePong(int hostId, ByteBuffer pong, int at) {}

        @Override
        public void readPong(int hostId, long pingNanos, ByteBuffer pong, int at) {}

        @Override
        public long evictionSilenceNanos() {
            return Long.MAX_VALUE;
        }
    }

    private TestNode start(int id) {
        return new TestNode(clock, KnetSettings.defaults(id), TestNode.transports(network.provider("udp")));
    }

    @BeforeEach
    void connectMemberToDaemon() throws IOException {
        var _ = new ScriptedPeer(clock, network, 1, 2);
        member.loop.run(() -> member.handle.connectivity().setHeartbeatUser(ring));
        member.peer(1, 1);
        member.peer(3, 1);
        clock.runMillis(5000);
        assertTrue(member.status(1, 0).connected());
    }

    /** Starts node 3 without a link to the daemon, so that it sends data as early as it can. */
    private TestNode startEagerNode() {
        TestNode eager = start(3);
        eager.peer(2, 1);
        return eager;
    }

    private void sendFor(TestNode sender, long millis) {
        for (long sent = 0; sent < millis; sent += 50) {
            sender.broadcast(Payloads.text(1, 40));
            clock.runMillis(50);
        }
    }

    @Test
    void memberAcceptsANodeOutsideItsRingNoSoonerThanADaemon() {
        TestNode eager = startEagerNode();
        sendFor(eager, 2 * PERIOD_MILLIS);
        assertTrue(eager.status(2, 0).connected());
        assertEquals(0, member.received.size());
        sendFor(eager, PERIOD_MILLIS + 100);
        assertFalse(member.received.isEmpty());
    }

    @Test
    void memberAcceptsDataAfterOnePongOnceItsRingWaitsForTheSender() {
        TestNode eager = startEagerNode();
        sendFor(eager, PERIOD_MILLIS + 50);
        assertEquals(0, member.received.size());
        ring.candidates.add(3);
        sendFor(eager, 50);
        assertEquals(1, member.received.size());
    }

    @Test
    void startingNodeSendsNoSoonerThanADaemon() throws IOException {
        var _ = new ScriptedPeer(clock, network, 4, 3);
        ring.candidates.add(3); // After a crash, the member still has the node in its ring, and sends to it.
        TestNode returning = start(3);
        returning.peer(4, 1);
        returning.peer(2, 1);
        sendFor(member, 2 * PERIOD_MILLIS - 100);
        assertTrue(member.status(3, 0).connected());
        assertEquals(0, returning.reachability.size());
        clock.runMillis(400);
        assertEquals(Set.of("2 up", "4 up"), Set.copyOf(returning.reachability));
    }

    @Test
    void furtherLinkToAReachablePeerComesUpInAFewRoundTrips() {
        TestNode peer = startEagerNode();
        clock.runMillis(5000);
        peer.loop.run(() -> peer.handle.addLink(2, TestNode.link(3, 2, 1, "udp", 0)));
        member.loop.run(() -> member.handle.addLink(3, TestNode.link(2, 3, 1, "udp", 0)));
        clock.runMillis(10);
        assertTrue(member.status(3, 1).connected());
    }
}
