package carousel.transport.tcp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import carousel.itest.support.PacketRecorder;
import carousel.itest.support.TransportContract;
import carousel.loop.internal.NodeEventLoop;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests that both tcp and tls must pass, in addition to the general transport contract. */
abstract class ConnectionContract extends TransportContract {
    private final TransportProvider provider;
    final NodeEventLoop loop;

    ConnectionContract(TransportProvider provider) {
        this(provider, new NodeEventLoop());
    }

    private ConnectionContract(TransportProvider provider, NodeEventLoop loop) {
        super(provider, loop);
        this.provider = provider;
        this.loop = loop;
    }

    TransportEndpoint open(String address, PacketRecorder listener) throws Exception {
        return open(new InetSocketAddress(InetAddress.getByName(address), 0), listener);
    }

    @Test
    void deliversPacketsOfAllLengthsOverIpv6() throws Exception {
        TransportLink link = connect(open("::1", here), open("::1", there));
        for (int i = 0; i < 300; i++) {
            byte[] packet = bytes(i % 50 == 0 ? 65_535 : 1 + i * 6, i);
            send(link, packet, packet.length);
            assertEquals(ByteBuffer.wrap(packet), take(there).bytes());
        }
        assertEquals(0, run(link::lostPackets));
    }

    /** Excess packets are dropped and counted. Sending never blocks, and the rest arrive complete and in order. */
    @Test
    void dropsPacketsWhenReceiverIsSlow() throws Exception {
        TransportLink link = connect(open("127.0.0.1", here), open("127.0.0.2", there));
        int sent = run(() -> {
            int count = 0;
            while (link.lostPackets() < 100) { // Nothing is received while this task occupies the loop.
                link.send(ByteBuffer.allocateDirect(50_000).putInt(0, count++), 50_000);
            }
            return count;
        });
        long arriving = sent - run(link::lostPackets);
        int before = -1;
        for (int i = 0; i < arriving; i++) {
            ByteBuffer packet = take(there).bytes();
            int number = packet.getInt(0);
            assertTrue(packet.remaining() == 50_000 && number > before, number + " after " + before);
            before = number;
        }
        run(() -> {
            link.send(ByteBuffer.allocateDirect(4).putInt(0, sent), 4);
            return null;
        });
        assertEquals(sent, take(there).bytes().getInt(0), "the queue accepts packets again");
    }

    /** A node relies on this to send its leave message. */
    @Test
    void flushesOnCloseAndSendsNothingAfterwards() throws Exception {
        TransportEndpoint one = open("127.0.0.1", here);
        TransportEndpoint other = open("127.0.0.2", there);
        TransportLink link = connect(one, other);
        TransportLink back = run(() -> other.connect(one.localAddress()));
        run(() -> {
            link.send(ByteBuffer.allocateDirect(1).put(0, (byte) 1), 1);
            one.close();
            link.send(ByteBuffer.allocateDirect(1).put(0, (byte) 2), 1);
            one.close();
            return null;
        });
        assertEquals(ByteBuffer.wrap(new byte[] {1}), take(there).bytes());
        assertFalse(run(link::isConnected));
        await("the peer's link is down", () -> !back.isConnected());
        assertTrue(there.packets.isEmpty());
    }

    @Test
    void listenerCanCloseEndpointDuringDelivery() throws Exception {
        TransportEndpoint one = open("127.0.0.1", here);
        TransportEndpoint[] closing = {one};
        AtomicInteger received = new AtomicInteger();
        TransportListener closer = new TransportListener() {
            @Override
            public void received(ByteBuffer packet, InetSocketAddress source) {
                received.incrementAndGet();
                closing[0].close();
            }

            @Override
            public void packetTooLong(TransportLink link, int packetSizeBytes, int pathMtuBytes) {}

            @Override
            public void unreachable(TransportLink link, String reason) {}
        };
        InetSocketAddress local = new InetSocketAddress(InetAddress.getByName("127.0.0.2"), 0);
        closing[0] = run(() -> provider.open(loop, local, TransportSettings.DEFAULT, closer));
        TransportLink link = connect(one, closing[0]);
        send(link, new byte[64_000], 1000);
        await("the link is down", () -> !link.isConnected());
        assertEquals(1, received.get());
    }

    /** A node matches this message to detect another node on the same machine. */
    @Test
    void errorNamesAddressInUse() throws Exception {
        InetSocketAddress taken = open("127.0.0.1", here).localAddress();
        IOException refused = assertThrows(IOException.class, () -> open(taken, there));
        assertEquals("127.0.0.1:" + taken.getPort() + ": Address already in use", refused.getMessage());
    }

    private static Socket caller(String from, TransportEndpoint to) throws IOException {
        InetSocketAddress address = to.localAddress();
        return new Socket(address.getAddress(), address.getPort(), InetAddress.getByName(from), 0);
    }

    private static boolean isClosedByPeer(Socket caller) throws IOException {
        caller.setSoTimeout(15_000);
        try {
            InputStream stream = caller.getInputStream();
            while (stream.read() >= 0) {
                // the greeting, or an alert
            }
            return true;
        } catch (SocketException e) {
            return true; // by a reset
        }
    }

    @Test
    void disconnectsInvalidClientsWithoutAffectingLinks() throws Exception {
        TransportEndpoint one = open("127.0.0.1", here);
        TransportEndpoint other = open("127.0.0.2", there);
        TransportLink link = connect(one, other);
        try (Socket fromElsewhere = caller("127.0.0.9", other)) {
            assertTrue(isClosedByPeer(fromElsewhere));
        }
        try (Socket browser = caller("127.0.0.1", other)) {
            browser.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertTrue(isClosedByPeer(browser));
        }
        send(link, new byte[] {1}, 1);
        assertEquals(ByteBuffer.wrap(new byte[] {1}), take(there).bytes());
        assertTrue(there.packets.isEmpty());
        assertNull(here.problems.poll());
    }

    /** Otherwise silent clients could hold memory indefinitely. */
    @Test
    void limitsAndTimesOutPendingHandshakes() throws Exception {
        TransportEndpoint one = open("127.0.0.1", here);
        HeldHandshakeTimers timers = new HeldHandshakeTimers(loop);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getByName("127.0.0.2"), 0);
        TransportEndpoint other = run(() -> provider.open(timers.loop(), address, TransportSettings.DEFAULT, there));
        List<Socket> silent = new ArrayList<>();
        try {
            run(() -> other.connect(one.localAddress()));
            for (int i = 0; i < NettySockets.MAX_PENDING_HANDSHAKES; i++) {
                silent.add(caller("127.0.0.1", other));
            }
            try (Socket tooMany = caller("127.0.0.1", other)) {
                assertTrue(isClosedByPeer(tooMany));
            }
            run(() -> {
                timers.expire();
                return null;
            });
            for (Socket caller : silent) {
                assertTrue(isClosedByPeer(caller));
            }
            TransportLink link = connect(one, other);
            send(link, new byte[] {1}, 1);
            assertEquals(ByteBuffer.wrap(new byte[] {1}), take(there).bytes());
        } finally {
            for (Socket caller : silent) {
                caller.close();
            }
            run(() -> {
                other.close();
                return null;
            });
        }
    }
}
