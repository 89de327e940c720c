package carousel.transport.tcp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.transport.LinkKeys;
import carousel.api.transport.TransportLink;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.support.PacketRecorder;
import carousel.transport.tcp.internal.FakeSockets.FakeConnection;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when connections are opened, used, aborted and accepted, using fake sockets. */
class TcpEndpointTest {
    private static final InetSocketAddress PEER = new InetSocketAddress("127.0.0.2", 5405);

    private static final ConnectionListener NO_LISTENER = new ConnectionListener() {
        @Override
        public void opened() {}

        @Override
        public void received(ByteBuffer packet) {}

        @Override
        public void ended(String reason, boolean isRefused) {}
    };

    private final ManualLoop loop = new ManualLoop();
    private final FakeSockets system = new FakeSockets();
    private final PacketRecorder listener = new PacketRecorder();
    private final TcpEndpoint endpoint = new TcpEndpoint(loop, listener, closed -> {});

    @BeforeEach
    void open() {
        endpoint.use(system);
    }

    private TransportLink connected() {
        TransportLink link = endpoint.connect(PEER);
        system.last().listener.opened();
        return link;
    }

    private static void send(TransportLink link, int bytes, int packetSizeBytes) {
        link.send(ByteBuffer.allocate(bytes), packetSizeBytes);
    }

    /** An incoming connection and its listener. */
    private record Incoming(FakeConnection connection, ConnectionListener listener) {}

    private Incoming incoming() {
        FakeConnection connection = new FakeConnection(NO_LISTENER);
        ConnectionListener accepted = endpoint.accepted(connection, PEER);
        assertNotNull(accepted);
        accepted.opened();
        return new Incoming(connection, accepted);
    }

    @Test
    void staysUpForALimitedTimeWhileAKeyChangeReplacesItsConnection() {
        TransportLink link = connected();
        endpoint.useKeys(LinkKeys.NONE);
        system.last().listener.ended("the cluster key has changed", false);
        assertTrue(link.isConnected());
        assertEquals(List.of(), List.copyOf(listener.problems));
        loop.advanceMillis(TimeUnit.NANOSECONDS.toMillis(TcpLink.KEY_CHANGE_NANOS));
        assertFalse(link.isConnected());
    }

    @Test
    void sendsOnAnOutdatedConnectionUntilItsReplacementIsOpen() {
        TransportLink link = connected();
        FakeConnection outdated = system.last();
        outdated.listener.outdated();
        system.last().listener.ended("Connection reset by peer", false);
        loop.advanceMillis(100);
        assertEquals(3, system.opened.size());
        send(link, 10, 10);
        system.last().listener.opened();
        send(link, 20, 20);
        assertEquals(10, outdated.sentBytes);
        assertTrue(outdated.isClosed);
        assertEquals(20, system.last().sentBytes);
        assertEquals(List.of(), List.copyOf(listener.problems));
    }

    @Test
    void keepsTheReplacementWhenTheOutdatedConnectionEndsFirst() {
        TransportLink link = connected();
        FakeConnection outdated = system.last();
        outdated.listener.outdated();
        outdated.listener.ended("the peer closed the connection", false);
        assertTrue(link.isConnected());
        system.last().listener.opened();
        send(link, 20, 20);
        assertEquals(2, system.opened.size());
        assertEquals(20, system.last().sentBytes);
    }

    @Test
    void abortsTheReplacementWhenTheLinkIsClosed() {
        TransportLink link = connected();
        system.last().listener.outdated();
        link.close();
        assertTrue(system.last().isAborted);
    }

    @Test
    void linkIsUpWhileConnectionIsOpen() {
        TransportLink link = endpoint.connect(PEER);
        assertFalse(link.isConnected());
        send(link, 10, 10);
        assertEquals(0, system.last().sentBytes);
        system.last().listener.opened();
        assertTrue(link.isConnected());
        send(link, 25, 10);
        assertEquals(25, system.last().sentBytes);
        assertThrows(IllegalArgumentException.class, () -> send(link, 1, 0));
    }

    /** A firewall lets connections out, and none in. */
    @Test
    void sendsOnIncomingConnectionWhenOutgoingFails() {
        TransportLink link = endpoint.connect(PEER);
        Incoming incoming = incoming();
        system.last().listener.ended("connection timed out", false);
        assertTrue(link.isConnected());
        assertNull(listener.problems.poll(), "nothing is lost");
        send(link, 7, 7);
        assertEquals(7, incoming.connection.sentBytes);
        incoming.listener.ended("the peer closed the connection", false);
        assertFalse(link.isConnected());
        assertEquals("unreachable: the peer closed the connection", listener.problems.poll());
    }

    @Test
    void prefersOutgoingConnection() {
        TransportLink link = endpoint.connect(PEER);
        Incoming incoming = incoming();
        send(link, 1, 1);
        system.last().listener.opened();
        send(link, 2, 2);
        assertEquals(1, incoming.connection.sentBytes);
        assertEquals(2, system.last().sentBytes);
    }

    @Test
    void backsOffUpToOneSecond() {
        endpoint.connect(PEER);
        int attempts = 1;
        for (int backoffMillis : new int[] {100, 200, 400, 800, 1_000, 1_000}) {
            system.last().listener.ended("Connection refused", true);
            assertEquals("refused: Connection refused", listener.problems.poll());
            loop.advanceMillis(backoffMillis - 1);
            assertEquals(attempts, system.opened.size());
            loop.advanceMillis(1);
            assertEquals(++attempts, system.opened.size());
        }
    }

    /** The peer's process has exited. The link stays up until the peer's host refuses the next connection. */
    @Test
    void reportsPeerDownOnlyAfterReconnectFails() {
        TransportLink link = connected();
        Incoming incoming = incoming();
        loop.advanceMillis(5_000);
        system.last().listener.ended("the peer closed the connection", false);
        assertEquals(2, system.opened.size());
        incoming.listener.ended("the peer closed the connection", false);
        assertTrue(link.isConnected());
        assertNull(listener.problems.poll());
        system.last().listener.ended("Connection refused", true);
        assertFalse(link.isConnected());
        assertEquals("refused: Connection refused", listener.problems.poll());
    }

    @Test
    void replacesBrokenConnectionWhileLinkStaysUp() {
        TransportLink link = connected();
        loop.advanceMillis(5_000);
        system.last().listener.ended("Connection reset by peer", false);
        system.last().listener.opened();
        assertTrue(link.isConnected());
        assertNull(listener.problems.poll());
        send(link, 3, 3);
        assertEquals(3, system.last().sentBytes);
    }

    @Test
    void retriesAfterImmediateConnectFailure() {
        system.failsImmediately = true;
        TransportLink link = endpoint.connect(PEER);
        assertNull(listener.problems.poll(), "never within the call");
        loop.run();
        assertEquals("unreachable: the node has no configuration yet", listener.problems.poll());
        system.failsImmediately = false;
        loop.advanceMillis(100);
        system.last().listener.opened();
        assertTrue(link.isConnected());
    }

    @Test
    void replacesConnectionWhenPeerIsSilent() {
        TransportLink link = connected();
        send(link, 1, 1);
        loop.advanceMillis(9_999);
        assertFalse(system.last().isAborted);
        loop.advanceMillis(1);
        assertTrue(system.opened.get(0).isAborted);
        assertEquals(2, system.opened.size());
    }

    @Test
    void keepsConnectionToActivePeerUntilReconnect() {
        TransportLink link = connected();
        send(link, 1, 1);
        Incoming incoming = incoming();
        incoming.listener.received(ByteBuffer.allocate(3));
        send(link, 1, 1);
        loop.advanceMillis(60_000);
        assertEquals(1, system.opened.size());
        link.reconnect();
        assertEquals(2, system.opened.size());
        loop.advanceMillis(TimeUnit.NANOSECONDS.toMillis(TcpLink.SILENCE_GRACE_NANOS));
        assertTrue(system.opened.get(0).isAborted && incoming.connection.isAborted);
        system.last().listener.opened();
        send(link, 7, 7);
        assertEquals(7, system.opened.get(1).sentBytes);
    }

    @Test
    void pausedPeerCanRespondWithoutWaitingForAHandshake() {
        TransportLink link = connected();
        FakeConnection first = system.last();
        Incoming incoming = incoming();
        link.reconnect();
        link.reconnect();
        loop.advanceMillis(2_000);
        incoming.listener.received(ByteBuffer.allocate(3));
        send(link, 10, 10);
        assertEquals(10, first.sentBytes);
        system.last().listener.opened();
        loop.advanceMillis(60_000);
        assertEquals(2, system.opened.size());
        assertTrue(first.isClosed);
        assertFalse(first.isAborted || incoming.connection.isAborted || system.last().isAborted);
    }

    @Test
    void countsPacketsDroppedWhenQueueIsFull() {
        TransportLink link = connected();
        system.last().isFull = true;
        send(link, 25, 10);
        assertEquals(3, link.lostPackets());
    }

    @Test
    void reportsPacketTooLongForLengthField() {
        TransportLink link = connected();
        send(link, 65_536, 65_536);
        assertNull(listener.problems.poll(), "never within the call");
        loop.run();
        assertEquals("too long: 65536", listener.problems.poll());
        assertEquals(0, system.last().sentBytes);
    }

    @Test
    void acceptsOnlyConfiguredPeers() {
        assertFalse(endpoint.admits(PEER.getAddress()));
        TransportLink link = endpoint.connect(PEER);
        assertTrue(endpoint.admits(PEER.getAddress()));
        FakeConnection wrongPort = new FakeConnection(NO_LISTENER);
        assertNull(endpoint.accepted(wrongPort, new InetSocketAddress("127.0.0.2", 5406)));
        Incoming incoming = incoming();
        incoming.listener.received(ByteBuffer.wrap(new byte[] {1, 2}));
        PacketRecorder.Packet packet = listener.packets.remove();
        assertEquals(ByteBuffer.wrap(new byte[] {1, 2}), packet.bytes());
        assertEquals(PEER, packet.source());
        link.close();
        assertTrue(incoming.connection.isClosed);
        assertFalse(endpoint.admits(PEER.getAddress()));
    }

    /** The peer may notice a lost connection, and open a new one, before this node does. */
    @Test
    void newIncomingConnectionReplacesOld() {
        TransportLink link = endpoint.connect(PEER);
        Incoming old = incoming();
        Incoming next = incoming();
        assertFalse(old.connection.isClosed, "packets may be in flight");
        old.listener.ended("late", false);
        send(link, 1, 1);
        assertEquals(1, next.connection.sentBytes);
        assertNull(listener.problems.poll());
    }

    @Test
    void keepsAtMostOneReplacedIncomingConnection() {
        TransportLink link = endpoint.connect(PEER);
        Incoming first = incoming();
        Incoming second = incoming();
        incoming();
        assertTrue(first.connection.isClosed);
        link.close();
        assertTrue(second.connection.isClosed);
    }

    @Test
    void closeReleasesConnectionsAndTimers() {
        TransportLink up = connected();
        endpoint.connect(new InetSocketAddress("127.0.0.3", 5405));
        system.last().listener.ended("Connection refused", true);
        endpoint.close();
        assertTrue(system.isClosed);
        assertTrue(system.opened.get(0).isClosed);
        assertFalse(up.isConnected());
        assertEquals(0, loop.runningTimers());
        send(up, 1, 1);
        up.reconnect();
        loop.advanceMillis(60_000);
        assertEquals(2, system.opened.size());
    }
}
