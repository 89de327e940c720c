package carousel.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.internal.totem.TotemListener;
import carousel.api.service.RequestHeader;
import carousel.api.totem.RingId;
import carousel.loop.internal.NodeEventLoop;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.LinkSecurity;
import carousel.satellite.link.LinkSockets;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who is let in, and what the others are told. */
class ParentAcceptorTest {
    private static final int ID = 1001;
    private static final int TIMEOUT_SECONDS = 20;

    /** Two alerts, by which TLS says that it gives up. */
    private static final int ALERT_BYTES = 14;

    private final NodeEventLoop loop = NodeEventLoop.onNio();
    private final ParentLink parent = new ParentLink();
    private final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
    private final List<ByteBuffer> delivered = new CopyOnWriteArrayList<>();
    private final ParentAcceptor entrance =
            new ParentAcceptor(loop, parent, new ParentAcceptor.Identity("cluster", ID, "edge"), warnings::add);
    private InetSocketAddress place = new InetSocketAddress(0);

    private static byte[] key(int fill) {
        byte[] key = new byte[128];
        Arrays.fill(key, (byte) fill);
        return key;
    }

    @BeforeEach
    void open() throws IOException, GeneralSecurityException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            place = new InetSocketAddress(InetAddress.getLoopbackAddress(), free.getLocalPort());
        }
        LinkSecurity security = new LinkSecurity(key(1), LinkSecurity.Role.SATELLITE);
        TotemListener noOpListener = (TotemListener) Proxy.newProxyInstance(
                TotemListener.class.getClassLoader(), new Class<?>[] {TotemListener.class}, (proxy, method, words) -> {
                    if (method.getName().equals("delivered")) {
                        delivered.add((ByteBuffer) words[2]);
                    }
                    return null;
                });
        onLoop(() -> {
            new SatelliteRing(ID, loop, noOpListener, parent).start();
            entrance.open(loop, place, security);
        });
        onLoop(() -> {}); // it is bound by then
    }

    @AfterEach
    void close() {
        loop.close();
    }

    private void onLoop(Runnable task) {
        CompletableFuture.runAsync(task, loop).join();
    }

    /** Somebody who connects, says one thing when it is let into the connection, and writes down the rest. */
    private final class Caller implements LinkChannel.Listener {
        private final Frame hello;
        private final CompletableFuture<LinkChannel> proven = new CompletableFuture<>();
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        Caller(int key, Frame hello) throws GeneralSecurityException {
            this.hello = hello;
            LinkSecurity security = new LinkSecurity(key(key), LinkSecurity.Role.PARENT);
            var _ = new Bootstrap()
                    .group(loop.netty())
                    .channel(LinkSockets.client(loop.netty()))
                    .handler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            LinkChannel.of(channel, security.newHandler(place), 1 << 20, Caller.this);
                        }
                    })
                    .connect(place);
        }

        @Override
        public void authenticated(LinkChannel channel) {
            channel.send(hello);
            proven.complete(channel);
        }

        @Override
        public void received(LinkChannel channel, Frame frame) {
            received.add(frame.toString());
        }

        @Override
        public void closed(LinkChannel channel, String reason) {
            received.add("closed: " + reason);
        }

        String next() throws InterruptedException {
            return String.valueOf(received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        }
    }

    private static Frame.ParentHello hello(int parent, boolean quorate, long sequence, Integer... members) {
        return new Frame.ParentHello(
                Frame.PARENT_VERSION, "cluster", parent, ID, quorate, new RingId(1, sequence), List.of(members));
    }

    private static void assertLetIn(Caller caller) throws InterruptedException {
        assertEquals("SatelliteHello[version=7, cluster=cluster, nodeId=1001, name=edge, release=]", caller.next());
        assertEquals("Ready[]", caller.next());
    }

    @ParameterizedTest
    @CsvSource({"2, false", "3, true"})
    void sendsDatagramsOnlyToAParentThatKnowsThem(int version, boolean isSupported) throws Exception {
        Caller caller =
                new Caller(1, new Frame.ParentHello(version, "cluster", 1, ID, true, new RingId(1, 4), List.of(1)));
        assertLetIn(caller);
        onLoop(() -> {
            var channel = ParentChannel.open(parent, (host, message) -> {});
            assertEquals(isSupported, channel.isSupported());
            channel.unicast(2, ByteBuffer.allocate(1));
            parent.send(new Frame.ResendState());
        });
        assertEquals(isSupported ? "Datagram" : "ResendState", caller.next().replaceAll("\\[.*", ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1 | cluster | 1001 | it uses protocol version 1, expected 2 or higher",
                "2 | other | 1001 | it belongs to cluster \"other\", expected \"cluster\"",
                "2 | cluster | 1002 | the parent expects satellite 1002, but this is satellite 1001",
            })
    void rejectsMisconfiguredParentWithReason(int version, String cluster, int satellite, String reason)
            throws Exception {
        Caller caller = new Caller(
                1, new Frame.ParentHello(version, cluster, 2, satellite, true, new RingId(1, 8), List.of(1, 2)));
        assertEquals("closed: " + reason, caller.next());
    }

    @Test
    void doesNotRespondToWrongKey() throws Exception {
        String events = new Caller(2, hello(2, true, 8, 1, 2)).next();
        assertTrue(events.startsWith("closed: it failed to authenticate with this cluster's key"), events);
        String logged = String.valueOf(warnings.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        assertTrue(logged.matches("(?s)Rejected a connection from \\S+: it rejected this node's key.*"), logged);
    }

    @Test
    void parentsThatGiveUpOrLoseARaceAreNotReported() throws Exception {
        new Socket(place.getAddress(), place.getPort()).close();
        assertLetIn(new Caller(1, hello(2, true, 8, 1, 2, 3)));
        assertEquals(
                "closed: satellite 1001 already has a parent, node 2",
                new Caller(1, hello(3, true, 8, 1, 2, 3)).next());
        onLoop(() -> {});
        assertEquals(List.of(), List.copyOf(warnings));
    }

    @Test
    void newKeyClosesAllConnectionsOfTheOldOne() throws Exception {
        Caller standby = new Caller(1, new Frame.Standby());
        standby.proven.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        Caller first = new Caller(1, hello(2, true, 8, 1, 2, 3));
        assertLetIn(first);
        LinkSecurity next = new LinkSecurity(key(2), LinkSecurity.Role.SATELLITE);
        onLoop(() -> entrance.replaceSecurity(next));
        assertEquals(0, parent.parentId());
        assertEquals("closed: the satellite no longer trusts the parent's key, secret or authority", first.next());
        assertTrue(standby.next().startsWith("closed: "));
        assertTrue(new Caller(1, hello(2, true, 8, 1, 2, 3)).next().startsWith("closed: it failed to authenticate"));
        assertLetIn(new Caller(2, hello(2, true, 8, 1, 2, 3)));
    }

    @Test
    void parentDeliversOnlyMessagesOfProcessGroups() {
        ByteBuffer killNode = RequestHeader.message(1, 1, 32);
        ByteBuffer groupMessage = RequestHeader.message(CpgWireFormat.SERVICE_ID, 3, 32);
        onLoop(() -> {
            parent.received(new Frame.Ring(List.of(), List.of(2), new RingId(2, 8)));
            parent.received(new Frame.Delivered(2, killNode));
            parent.received(new Frame.Delivered(2, groupMessage));
            Objects.requireNonNull(parent.ring()).synchronised();
        });
        onLoop(() -> {});
        assertEquals(List.of(groupMessage), delivered);
    }

    /** A parent is replaced only by one whose ring it is not in any more, and that is better off. */
    @Test
    void rejectsSecondParentUntilFirstLeavesRing() throws Exception {
        Caller first = new Caller(1, hello(2, true, 8, 1, 2, 3));
        assertLetIn(first);
        assertEquals(
                "closed: satellite 1001 already has a parent, node 2",
                new Caller(1, hello(3, true, 8, 1, 2, 3)).next());
        assertEquals(
                "closed: satellite 1001 already has a parent, node 2", new Caller(1, hello(3, false, 99, 1, 3)).next());
        assertLetIn(new Caller(1, hello(3, true, 12, 1, 3)));
        assertEquals("closed: the connection was closed", first.next());
        assertEquals(
                "closed: satellite 1001 already has a parent, node 3", new Caller(1, hello(2, false, 99, 2)).next());
    }

    @Test
    void sendsNothingToNonTlsClient() throws IOException {
        try (Socket unauthenticated = new Socket(place.getAddress(), place.getPort())) {
            unauthenticated.setSoTimeout(TIMEOUT_SECONDS * 1000);
            unauthenticated.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertEquals(-1, unauthenticated.getInputStream().read());
        }
    }

    /** They are closed at once but for four, and those when they have said nothing for five seconds. */
    @Test
    void floodFromOneHostDoesNotBlockOthers() throws Exception {
        List<Socket> flood = new ArrayList<>();
        InetAddress elsewhere = InetAddress.getByName("127.0.0.2");
        for (int i = 0; i < 200; i++) {
            flood.add(new Socket(place.getAddress(), place.getPort(), elsewhere, 0));
        }
        assertLetIn(new Caller(1, hello(2, true, 8, 1, 2)));
        for (Socket unauthenticated : flood) {
            unauthenticated.setSoTimeout(TIMEOUT_SECONDS * 1000);
            byte[] received = unauthenticated.getInputStream().readAllBytes();
            assertTrue(received.length <= ALERT_BYTES, () -> received.length + " bytes sent before authentication");
            unauthenticated.close();
        }
    }

    @Test
    void standbyDoesNotDisturbParentAndTakesOverOnSameConnection() throws Exception {
        Caller heir = new Caller(1, new Frame.Standby());
        LinkChannel standby = heir.proven.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        Caller first = new Caller(1, hello(2, true, 8, 1, 2, 3));
        assertLetIn(first);
        onLoop(() -> standby.send(hello(3, true, 12, 1, 3)));
        assertLetIn(heir);
        assertEquals("closed: the connection was closed", first.next());
    }
}
