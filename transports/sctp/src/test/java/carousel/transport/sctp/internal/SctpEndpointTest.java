package carousel.transport.sctp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.transport.TransportLink;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.support.PacketRecorder;
import carousel.transport.sctp.internal.FakeSctp.FakeAssociation;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when associations are opened, aborted and accepted, using a fake SCTP stack. */
class SctpEndpointTest {
    private static final InetSocketAddress PEER = new InetSocketAddress("127.0.0.2", 5405);

    private final ManualLoop loop = new ManualLoop();
    private final FakeSctp kernel = new FakeSctp();
    private final PacketRecorder listener = new PacketRecorder();
    private final SctpEndpoint endpoint = new SctpEndpoint(loop, listener, closed -> {});

    @BeforeEach
    void open() {
        endpoint.use(kernel);
    }

    private TransportLink connected() {
        TransportLink link = endpoint.connect(PEER);
        kernel.last().listener.connected();
        return link;
    }

    private static void send(TransportLink link, int bytes, int packetSizeBytes) {
        link.send(ByteBuffer.allocate(bytes), packetSizeBytes);
    }

    @Test
    void linkIsUpWhileAssociationIsEstablished() {
        TransportLink link = endpoint.connect(PEER);
        assertFalse(link.isConnected());
        send(link, 10, 10);
        kernel.last().listener.connected();
        assertTrue(link.isConnected());
        send(link, 25, 10);
        assertEquals(List.of(10, 10, 5), kernel.last().sentBytes);
        assertThrows(IllegalArgumentException.class, () -> send(link, 1, 0));
    }

    /** libknet closes an association immediately when it enables a link. */
    @Test
    void retriesShortLivedAssociationAfterOneSecond() {
        TransportLink link = connected();
        loop.advanceMillis(300);
        kernel.last().listener.ended("the peer closed the association", false);
        assertFalse(link.isConnected());
        assertEquals("unreachable: the peer closed the association", listener.problems.poll());
        loop.advanceMillis(699);
        assertEquals(1, kernel.opened.size());
        loop.advanceMillis(1);
        assertEquals(2, kernel.opened.size());
        kernel.last().listener.connected();
        assertTrue(link.isConnected());
    }

    @Test
    void reopensStableAssociationImmediately() {
        connected();
        loop.advanceMillis(5_000);
        kernel.last().listener.ended("Connection reset by peer", false);
        assertEquals(2, kernel.opened.size());
    }

    @Test
    void retriesRefusedConnectionEverySecond() {
        endpoint.connect(PEER);
        for (int attempt = 1; attempt <= 3; attempt++) {
            assertEquals(attempt, kernel.opened.size());
            kernel.last().listener.ended("Connection refused", true);
            assertEquals("refused: Connection refused", listener.problems.poll());
            loop.advanceMillis(1_000);
        }
    }

    @Test
    void retriesAfterImmediateConnectFailure() {
        kernel.failsImmediately = true;
        TransportLink link = endpoint.connect(PEER);
        kernel.failsImmediately = false;
        loop.advanceMillis(1_000);
        kernel.last().listener.connected();
        assertTrue(link.isConnected());
    }

    /** The kernel's own retries would come only after 3, 9 and 21 seconds. */
    @Test
    void replacesAssociationAfterConnectTimeout() {
        endpoint.connect(PEER);
        FakeAssociation first = kernel.last();
        loop.advanceMillis(1_500);
        assertTrue(first.isAborted);
        assertEquals(2, kernel.opened.size());
        first.listener.connected();
        first.listener.ended("late", false);
        assertEquals(2, kernel.opened.size());
        assertNull(listener.problems.poll());
    }

    @Test
    void replacesAssociationWhenPeerIsSilent() {
        TransportLink link = connected();
        send(link, 1, 1);
        loop.advanceMillis(9_999);
        assertFalse(kernel.last().isAborted);
        loop.advanceMillis(1);
        assertTrue(kernel.opened.get(0).isAborted);
        assertEquals(2, kernel.opened.size());
    }

    @Test
    void keepsAssociationToActivePeerUntilReconnect() {
        TransportLink link = connected();
        send(link, 1, 1);
        FakeAssociation peers = new FakeAssociation(listenerOf(PEER));
        peers.listener.received(ByteBuffer.allocate(3));
        send(link, 1, 1);
        loop.advanceMillis(60_000);
        assertEquals(1, kernel.opened.size());
        link.reconnect();
        assertTrue(kernel.opened.get(0).isAborted);
        assertEquals(2, kernel.opened.size());
    }

    private AssociationListener listenerOf(InetSocketAddress source) {
        AssociationListener accepted = endpoint.accepted(new FakeAssociation(NO_LISTENER), source);
        assertNotNull(accepted);
        return accepted;
    }

    private static final AssociationListener NO_LISTENER = new AssociationListener() {
        @Override
        public void connected() {}

        @Override
        public void received(ByteBuffer packet) {}

        @Override
        public void ended(String reason, boolean isRefused) {}
    };

    @Test
    void countsPacketsDroppedWhenSendBufferIsFull() {
        TransportLink link = connected();
        kernel.last().isFull = true;
        send(link, 30, 10);
        assertEquals(3, link.lostPackets());
    }

    @Test
    void reportsPacketTooLongForLibknet() {
        TransportLink link = connected();
        send(link, SctpLink.MAX_PACKET_BYTES + 1, SctpLink.MAX_PACKET_BYTES + 1);
        assertNull(listener.problems.poll(), "never within the call");
        loop.run();
        assertEquals("too long: 65563", listener.problems.poll());
        assertEquals(List.of(), kernel.last().sentBytes);
    }

    @Test
    void acceptsOnlyConfiguredPeers() {
        FakeAssociation incoming = new FakeAssociation(NO_LISTENER);
        assertNull(endpoint.accepted(incoming, new InetSocketAddress("127.0.0.9", 40_000)));
        TransportLink link = endpoint.connect(PEER);
        InetSocketAddress source = new InetSocketAddress("127.0.0.2", 40_000);
        AssociationListener accepted = endpoint.accepted(incoming, source);
        assertNotNull(accepted);
        accepted.received(ByteBuffer.wrap(new byte[] {1, 2}));
        PacketRecorder.Packet packet = listener.packets.remove();
        assertEquals(ByteBuffer.wrap(new byte[] {1, 2}), packet.bytes());
        assertEquals(source, packet.source());
        link.close();
        assertTrue(incoming.isAborted);
        assertNull(endpoint.accepted(incoming, source));
    }

    /** The peer may notice a lost association, and open a new one, before this node does. */
    @Test
    void keepsAtMostTwoAcceptedAssociationsPerPeer() {
        endpoint.connect(PEER);
        FakeAssociation[] peers = new FakeAssociation[3];
        for (int i = 0; i < 3; i++) {
            peers[i] = new FakeAssociation(NO_LISTENER);
            assertNotNull(endpoint.accepted(peers[i], PEER));
        }
        assertTrue(peers[0].isAborted);
        assertFalse(peers[1].isAborted || peers[2].isAborted);
    }

    @Test
    void closeReleasesAssociationsAndTimers() {
        TransportLink up = connected();
        endpoint.connect(PEER);
        kernel.last().listener.ended("Connection refused", true);
        endpoint.close();
        assertTrue(kernel.isClosed);
        assertTrue(kernel.opened.get(0).isAborted);
        assertFalse(up.isConnected());
        assertEquals(0, loop.runningTimers());
        send(up, 1, 1);
        up.reconnect();
        assertEquals(2, kernel.opened.size());
    }
}
