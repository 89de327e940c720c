package carousel.sample.transport.tcp;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the connection handling over loopback, in addition to {@code TransportContract}. */
@Timeout(60)
class TcpTransportTest {
    private final TestLoop loop = new TestLoop();
    private final TcpTransport transport = new TcpTransport();
    private final RecordingListener sent = new RecordingListener();
    private final RecordingListener received = new RecordingListener();

    @AfterEach
    void close() throws Exception {
        transport.deactivate();
        loop.run(() -> null); // Wait until the endpoints have closed.
        loop.close();
    }

    private TransportEndpoint open(InetSocketAddress address, RecordingListener listener) throws Exception {
        return loop.run(() -> transport.open(loop, address, TransportSettings.DEFAULT, listener));
    }

    private TransportEndpoint open(String address, RecordingListener listener) throws Exception {
        return open(new InetSocketAddress(address, 0), listener);
    }

    /** Creates a link and waits until it is up. */
    private TransportLink connect(TransportEndpoint from, InetSocketAddress to) throws Exception {
        TransportLink link = loop.run(() -> from.connect(to));
        await(link::isConnected);
        return link;
    }

    private void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + 10_000_000_000L;
        while (!loop.run(condition)) {
            assertTrue(System.nanoTime() < deadline, "not within 10 s");
            Thread.onSpinWait();
        }
    }

    private void send(TransportLink link, byte[] packets, int packetSizeBytes) throws Exception {
        loop.run(() -> {
            link.send(ByteBuffer.wrap(packets), packetSizeBytes);
            return null;
        });
    }

    private static byte[] bytes(int length, long seed) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    @Test
    void reportsNameAndOverhead() {
        assertEquals("tcp", transport.name());
        assertEquals(24, transport.overheadBytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void reportsSendersListeningAddressAsSource(String address) throws Exception {
        assumeTrue(exists(address), () -> "this machine has no address " + address);
        TransportEndpoint here = open(address, sent);
        TransportEndpoint there = open(address, received);
        send(connect(here, there.localAddress()), new byte[] {1, 2, 3}, 3);
        RecordingListener.Packet packet = received.takePacket();
        assertArrayEquals(new byte[] {1, 2, 3}, packet.bytes());
        assertEquals(here.localAddress(), packet.source());
    }

    private static boolean exists(String address) throws IOException {
        try {
            return NetworkInterface.getByInetAddress(InetAddress.getByName(address)) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    @Test
    void reportsOversizedPacket() throws Exception {
        TransportEndpoint here = open("127.0.0.1", sent);
        TransportEndpoint there = open("127.0.0.1", received);
        TransportLink link = connect(here, there.localAddress());
        send(link, new byte[65_536], 65_536);
        assertEquals(new RecordingListener.Report("too long", link, "65536 0"), sent.takeReport());
    }

    @Test
    void usesOneConnectionPerDirection() throws Exception {
        TransportEndpoint here = open("127.0.0.1", sent);
        TransportEndpoint there = open("127.0.0.1", received);
        TransportLink one = connect(here, there.localAddress());
        TransportLink other = connect(there, here.localAddress());
        for (byte number = 0; number < 50; number++) {
            send(one, new byte[] {number}, 1);
            send(other, new byte[] {number}, 1);
            assertEquals(number, received.takePacket().bytes()[0]);
            assertEquals(number, sent.takePacket().bytes()[0]);
        }
    }

    /** Excess packets are dropped and counted, and the rest arrive complete and in order. */
    @Test
    void dropsWholePacketsWhenReceiverIsSlow() throws Exception {
        TransportEndpoint here = open("127.0.0.1", sent);
        TestLoop slow = new TestLoop();
        try {
            TransportEndpoint there = slow.run(() ->
                    transport.open(slow, new InetSocketAddress("127.0.0.1", 0), TransportSettings.DEFAULT, received));
            TransportLink link = connect(here, there.localAddress());
            byte[] packet = bytes(50_000, 3);
            int[] count = {0};
            slow.run(() -> {
                await(() -> {
                    // Fill the queue quickly, before the stalled peer times out.
                    for (int i = 0; i < 32 && link.lostPackets() <= 100; i++) {
                        ByteBuffer next = ByteBuffer.wrap(packet).putInt(0, count[0]++);
                        link.send(next, packet.length);
                    }
                    return link.lostPackets() > 100;
                });
                return null;
            });
            long lost = loop.run(link::lostPackets);
            int before = -1;
            for (int i = 0; i < count[0] - lost; i++) {
                byte[] bytes = received.takePacket().bytes();
                int number = ByteBuffer.wrap(bytes).getInt();
                assertTrue(number > before, number + " after " + before);
                before = number;
                ByteBuffer.wrap(packet).putInt(0, number);
                assertArrayEquals(packet, bytes);
            }
            assertTrue(received.packets.isEmpty());
        } finally {
            slow.close();
        }
    }

    @Test
    void reportsClosedPeerAsRefusedAndReconnects() throws Exception {
        TransportEndpoint here = open("127.0.0.1", sent);
        TransportEndpoint there = open("127.0.0.1", received);
        InetSocketAddress address = there.localAddress();
        TransportLink link = connect(here, address);
        loop.run(() -> {
            there.close();
            return null;
        });
        RecordingListener.Report report = sent.takeReport();
        assertEquals("refused", report.kind());
        assertEquals(link, report.link());
        assertFalse(loop.run(link::isConnected));
        openWhenFree(address);
        await(link::isConnected);
        send(link, new byte[] {9}, 1);
        assertArrayEquals(new byte[] {9}, received.takePacket().bytes());
    }

    private TransportEndpoint openWhenFree(InetSocketAddress local) throws Exception {
        TransportEndpoint[] opened = {null};
        await(() -> {
            try {
                opened[0] = transport.open(loop, local, TransportSettings.DEFAULT, received);
                return true;
            } catch (IOException e) {
                return false;
            }
        });
        return opened[0];
    }

    /** Simulates a suspended process or a pulled cable, which TCP would not detect for minutes. */
    @Test
    void reportsSilentPeerAsUnreachable() throws Exception {
        TransportEndpoint here = open("127.0.0.1", sent);
        try (ServerSocket mute = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            TransportLink link = connect(here, (InetSocketAddress) mute.getLocalSocketAddress());
            RecordingListener.Report report = sent.takeReport();
            assertEquals("unreachable", report.kind());
            assertEquals(link, report.link());
            assertTrue(report.reason().contains("did not respond"), report.reason());
        }
    }

    @Test
    void keepsIdleConnectionUp() throws Exception {
        TransportEndpoint here = open("127.0.0.1", sent);
        TransportEndpoint there = open("127.0.0.1", received);
        TransportLink link = connect(here, there.localAddress());
        assertNull(sent.reports.poll(2_500, TimeUnit.MILLISECONDS));
        assertTrue(loop.run(link::isConnected));
    }

    /** A link between an IPv4 and an IPv6 address stays down, and the other links keep working. */
    @Test
    void addressFamilyMismatchDoesNotAffectOtherLinks() throws Exception {
        assumeTrue(exists("::1"), "this machine has no address ::1");
        TransportEndpoint here = open("127.0.0.1", sent);
        TransportEndpoint there = open("127.0.0.1", received);
        TransportLink wrong = loop.run(() -> here.connect(new InetSocketAddress("::1", 5405)));
        TransportLink link = connect(here, there.localAddress());
        send(link, new byte[] {1}, 1);
        assertArrayEquals(new byte[] {1}, received.takePacket().bytes());
        assertFalse(loop.run(wrong::isConnected));
    }

    @Test
    void disconnectsInvalidClientsWithoutAffectingLinks() throws Exception {
        TransportEndpoint here = open("127.0.0.1", sent);
        TransportEndpoint there = open("127.0.0.1", received);
        TransportLink link = connect(here, there.localAddress());
        byte[] tooLong =
                ByteBuffer.allocate(12).put(Wire.greeting(1)).putInt(65_536).array();
        for (byte[] bytes : new byte[][] {"GET / HTTP/1.1\r\n\r\n".getBytes(), tooLong}) {
            try (Socket client = new Socket(
                    there.localAddress().getAddress(), there.localAddress().getPort())) {
                client.getOutputStream().write(bytes);
                InputStream response = client.getInputStream();
                assertTrue(ended(response), "the connection is closed");
            }
        }
        send(link, new byte[] {1}, 1);
        assertArrayEquals(new byte[] {1}, received.takePacket().bytes());
        assertTrue(received.packets.isEmpty());
    }

    private static boolean ended(InputStream stream) throws IOException {
        try {
            return stream.read() < 0;
        } catch (SocketException e) {
            return true; // by a reset
        }
    }

    @Test
    void flushesOnCloseAndSendsNothingAfterwards() throws Exception {
        TransportEndpoint here = open("127.0.0.1", sent);
        TransportEndpoint there = open("127.0.0.1", received);
        TransportLink link = connect(here, there.localAddress());
        loop.run(() -> {
            link.send(ByteBuffer.wrap(new byte[] {1}), 1);
            here.close();
            link.send(ByteBuffer.wrap(new byte[] {2}), 1);
            here.close();
            return null;
        });
        assertArrayEquals(new byte[] {1}, received.takePacket().bytes());
        assertFalse(loop.run(link::isConnected));
        loop.run(() -> null);
        assertTrue(received.packets.isEmpty());
    }

    @Test
    void listenerCanCloseEndpointDuringDelivery() throws Exception {
        TransportEndpoint here = open("127.0.0.1", sent);
        TransportEndpoint there = open("127.0.0.1", received);
        received.whenReceived = there::close;
        send(connect(here, there.localAddress()), new byte[64_000], 1000);
        received.takePacket();
        loop.run(() -> null);
        assertTrue(received.packets.isEmpty());
    }

    @Test
    void bindErrorNamesAddress() throws Exception {
        TransportEndpoint first = open("127.0.0.1", sent);
        IOException refused = assertThrows(IOException.class, () -> open(first.localAddress(), received));
        assertTrue(
                refused.getMessage()
                        .contains("127.0.0.1:" + first.localAddress().getPort()),
                refused.getMessage());
        IOException unknown = assertThrows(
                IOException.class, () -> open(InetSocketAddress.createUnresolved("nowhere.invalid", 5405), received));
        assertTrue(unknown.getMessage().contains("nowhere.invalid"), unknown.getMessage());
    }

    @Test
    void closesEndpointsOnDeactivation() throws Exception {
        InetSocketAddress address = open("127.0.0.1", sent).localAddress();
        transport.deactivate();
        assertEquals(address, openWhenFree(address).localAddress());
    }
}
