package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.knet.KnetSettings;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualNetwork;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the links to a peer that exits or restarts. */
class PeerExitTest {
    private static final int UP_MILLIS = 5000;

    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network = new VirtualNetwork(clock, 1);
    private TestNode node = start(1, 2);
    private TestNode peer = start(2, 1);

    private TestNode start(int id, int peerId) {
        TestNode made = new TestNode(clock, KnetSettings.defaults(id), TestNode.transports(network.provider("udp")));
        made.peer(peerId, 2);
        return made;
    }

    @BeforeEach
    void connectNodes() {
        network.isClosedPortReported = true;
        clock.runMillis(UP_MILLIS);
        assertEquals(List.of("2 up"), node.reachability);
        node.reachability.clear();
    }

    private void stopPeer() {
        peer.loop.run(peer.handle::close);
    }

    @Test
    void takesALinkDownSoonAfterItsPortWasClosed() {
        stopPeer();
        clock.runMillis(1500);
        assertEquals(List.of("2 down"), node.reachability);
    }

    private void awaitPeerExit() {
        peer.broadcast(Payloads.text(1, 40));
        clock.runMillis(1000);
        stopPeer();
        clock.runMillis(UP_MILLIS);
    }

    private void restartPeer() {
        node.reachability.clear();
        peer = start(2, 1);
        clock.runMillis(50);
    }

    @Test
    void reconnectsToARestartedPeerInAFewRoundTrips() {
        awaitPeerExit();
        restartPeer();
        assertEquals(List.of("2 up"), node.reachability);
    }

    @Test
    void acceptsDataOfAPeerThatRestartedBetweenTwoPings() {
        network.isClosedPortReported = false;
        peer.broadcast(Payloads.text(1, 40));
        clock.runMillis(1);
        stopPeer();
        clock.runMillis(500);
        peer = start(2, 1);
        clock.runMillis(50);
        peer.broadcast(Payloads.text(2, 40));
        clock.runMillis(1);
        assertEquals(List.of(), node.reachability);
        assertEquals(2, node.received.size());
    }

    @Test
    void usesTheNormalPingIntervalForARestartedPeerAmongDaemons() throws IOException {
        awaitPeerExit();
        var _ = new ScriptedPeer(clock, network, 3, 1);
        node.peer(3, 1);
        clock.runMillis(50);
        restartPeer();
        assertEquals(List.of(), node.reachability);
        clock.runMillis(UP_MILLIS);
        assertTrue(node.reachability.contains("2 up"));
    }

    @Test
    void stillReachesAPeerThatClosesOneAddress() {
        peer.loop.run(() -> peer.handle.removeLink(1, 0));
        clock.runMillis(20_000);
        assertEquals(List.of(), node.reachability);
    }

    @Test
    void losesAPeerWithOneCutLinkAndOneClosedPort() {
        network.disconnected.add(TestNode.address(2, 0).getAddress());
        clock.runMillis(20_000);
        assertEquals(List.of(), node.reachability);
        stopPeer();
        clock.runMillis(1500);
        assertEquals(List.of("2 down"), node.reachability);
    }
}
