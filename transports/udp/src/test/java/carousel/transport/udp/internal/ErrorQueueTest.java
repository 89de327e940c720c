package carousel.transport.udp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.api.internal.os.SocketErrors;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportSettings;
import carousel.loop.internal.NodeEventLoop;
import carousel.os.internal.LibCSocketErrors;
import io.netty.channel.epoll.Epoll;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests ICMP errors on real sockets, in private network namespaces. */
@Timeout(60)
@SuppressWarnings("AddressSelection") // literals only
class ErrorQueueTest {
    private static final AtomicInteger NEXT_PORT = new AtomicInteger(5405);

    /** A send, its failure and the wake-ups after it may each read the queue. A spinning loop reads it without end. */
    private static final int MAX_READS_PER_ERROR = 5;

    private static @Nullable TestNetwork network;

    /** Each test has its own port, because a terminating loop releases its ports late. */
    private final int port = NEXT_PORT.getAndIncrement();

    private final CountingErrors errors = new CountingErrors();
    private final UdpTransportProvider provider = new UdpTransportProvider();
    private final NodeEventLoop nodeLoop = new NodeEventLoop();
    private final NodeEventLoop routerLoop = new NodeEventLoop();
    private final RecordingListener node = new RecordingListener();
    private final RecordingListener router = new RecordingListener();

    /** Counts the reads of the error queue, which would be unbounded if the loop were spinning. */
    private static final class CountingErrors implements SocketErrors {
        private final LibCSocketErrors real = new LibCSocketErrors();
        private final AtomicInteger reads = new AtomicInteger();
        private final AtomicInteger entries = new AtomicInteger();

        @Override
        public int read(int fileDescriptor, int limit, Handler handler) {
            reads.incrementAndGet();
            int taken = real.read(fileDescriptor, limit, handler);
            entries.addAndGet(taken);
            return taken;
        }
    }

    @BeforeAll
    static void createNetwork() throws Exception {
        assumeTrue(Epoll.isAvailable(), "epoll is not available");
        Optional<String> obstacle = TestNetwork.unavailableReason();
        assumeTrue(obstacle.isEmpty(), obstacle::get);
        network = new TestNetwork();
        network.create();
    }

    @AfterAll
    static void removeNetwork() throws Exception {
        if (network != null) {
            network.remove();
        }
    }

    @AfterEach
    void closeLoops() {
        nodeLoop.close();
        routerLoop.close();
    }

    @ParameterizedTest
    @CsvSource({
        "10.77.1.1, 10.77.1.2, 10.77.2.1, 1",
        "10.77.1.1, 10.77.1.2, 10.77.2.1, 5",
        "fd77:1::1, fd77:1::2, fd77:2::1, 1",
        "fd77:1::1, fd77:1::2, fd77:2::1, 5"
    })
    void reportsClosedPortWithoutLosingPacketsToOtherPeer(String local, String open, String closed, int packetsOfAFrame)
            throws Exception {
        int frames = 6000 / packetsOfAFrame;
        openOn(routerLoop, network().router, open, router);
        TransportEndpoint endpoint = openOn(nodeLoop, network().node, local, node);
        TransportLink toOpen = connect(endpoint, open);
        TransportLink toClosed = connect(endpoint, closed);
        BitSet arrived = new BitSet();
        for (int frame = 0; frame < frames; ) {
            int first = frame;
            // Vary the batch size, because a single packet is sent with a different system call.
            int last = Math.min(frames, frame + 1 + frame % 7);
            OnLoop.run(nodeLoop, () -> {
                for (int number = first; number < last; number++) {
                    toClosed.send(frame(number, packetsOfAFrame), 100);
                    if (number == last - 1) {
                        // Send in a separate task, while the error is pending and the socket has not been polled.
                        nodeLoop.execute(() -> toOpen.send(frame(last - 1, packetsOfAFrame), 100));
                    } else {
                        toOpen.send(frame(number, packetsOfAFrame), 100);
                    }
                }
                return null;
            });
            frame = last;
            while (arrived.cardinality() < (last - 200) * packetsOfAFrame) {
                take(arrived);
            }
        }
        while (arrived.cardinality() < frames * packetsOfAFrame) {
            take(arrived);
        }
        String reason = node.takeUnreachable();
        assertTrue(reason.startsWith("Connection refused (ICMP"), reason);
        assertEquals(toClosed, node.lastUnreachable());
        assertEquals(0, router.waiting());
        assertTrue(errors.entries.get() > 20, errors.entries + " errors read");
    }

    @ParameterizedTest
    @CsvSource({"10.77.1.1, 10.77.2.1", "fd77:1::1, fd77:2::1"})
    void loopDoesNotSpinUnderContinuousErrors(String local, String closed) throws Exception {
        TransportEndpoint endpoint = openOn(nodeLoop, network().node, local, node);
        TransportLink link = connect(endpoint, closed);
        int sends = 200;
        for (int i = 0; i < sends; i++) {
            OnLoop.run(nodeLoop, () -> {
                link.send(ByteBuffer.allocate(100), 100);
                return null;
            });
            node.takeUnreachable(); // Each error is reported without any further traffic.
        }
        assertEquals(sends, errors.entries.get());
        assertReadsAreBounded(sends);
        OnLoop.run(nodeLoop, () -> null);
        // An idle loop must not read the error queue.
        int reads = errors.reads.get();
        TimeUnit.MILLISECONDS.sleep(50);
        assertEquals(reads, errors.reads.get());
    }

    private void assertReadsAreBounded(int errorCount) {
        int reads = errors.reads.get();
        assertTrue(
                reads <= MAX_READS_PER_ERROR * errorCount, reads + " reads of the queue for " + errorCount + " errors");
    }

    /** If a packet other than the first fails, {@code sendmmsg} clears the socket's error without reporting it. */
    @Test
    void reportsErrorHiddenFromNettyWithoutSpinning() throws Exception {
        openOn(routerLoop, network().router, "10.77.1.2", router);
        TransportEndpoint endpoint = openOn(nodeLoop, network().node, "10.77.1.1", node);
        TransportLink toClosed = connect(endpoint, "10.77.1.2", port + 1000);
        TransportLink toOpen = connect(endpoint, "10.77.1.2");
        int sends = 200;
        for (int number = 0; number < sends; number++) {
            sendAndTake(toClosed, toOpen, number);
            node.takeUnreachable();
        }
        assertReadsAreBounded(sends);
    }

    @ParameterizedTest
    @CsvSource({
        "10.77.1.1, 10.77.2.1, 28, ip link set r1 mtu 1300, ip link set r1 mtu 1500",
        "10.77.1.1, 10.77.2.1, 28, ip route add 10.77.2.1 dev r1 mtu lock 1300, ip route del 10.77.2.1",
        "fd77:1::1, fd77:2::1, 48, ip link set r1 mtu 1300, ip link set r1 mtu 1500",
        "fd77:1::1, fd77:2::1, 48, ip route add fd77:2::1 dev r1 mtu lock 1300, ip route del fd77:2::1"
    })
    void reportsReducedPathMtu(String local, String remote, int headerBytes, String narrow, String wide)
            throws Exception {
        TestNetwork.in(network().router, narrow);
        try {
            TransportEndpoint endpoint = openOn(nodeLoop, network().node, local, node);
            TransportLink link = connect(endpoint, remote);
            OnLoop.run(nodeLoop, () -> {
                link.send(ByteBuffer.allocate(1400), 1400);
                return null;
            });
            assertEquals(new RecordingListener.TooLong(link, 1300 - headerBytes + 1, 1300), node.takeTooLong());
        } finally {
            TestNetwork.in(network().router, wide);
        }
    }

    @ParameterizedTest
    @CsvSource({"10.77.1.1, 10.77.1.2", "fd77:1::1, fd77:1::2"})
    void ignoresLocalRouteMtuWhileProbing(String local, String remote) throws Exception {
        TestNetwork.in(network().node, "ip route add " + remote + " dev n0 mtu 1300");
        try {
            openOn(routerLoop, network().router, remote, router);
            TransportEndpoint endpoint = openOn(nodeLoop, network().node, local, node);
            TransportLink link = connect(endpoint, remote);
            OnLoop.run(nodeLoop, () -> {
                link.send(ByteBuffer.allocate(1400), 1400);
                return null;
            });
            assertEquals(1400, router.takePacket().bytes().length);
            assertEquals(0, node.waiting());
        } finally {
            TestNetwork.in(network().node, "ip route del " + remote);
        }
    }

    @ParameterizedTest
    @CsvSource({"10.77.1.1, 10.77.2.1", "fd77:1::1, fd77:2::1"})
    void reportsInterfaceMtuForOversizedPacket(String local, String remote) throws Exception {
        TestNetwork.in(network().node, "ip link set n0 mtu 1450");
        try {
            TransportEndpoint endpoint = openOn(nodeLoop, network().node, local, node);
            TransportLink link = connect(endpoint, remote);
            OnLoop.run(nodeLoop, () -> {
                link.send(ByteBuffer.allocate(1440), 1440);
                return null;
            });
            assertEquals(new RecordingListener.TooLong(link, 1440, 1450), node.takeTooLong());
        } finally {
            TestNetwork.in(network().node, "ip link set n0 mtu 1500");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "10.77.1.1, 10.99.0.1, unreachable, No route to host (ICMP type 3 code 1)",
        "10.77.1.1, 10.99.0.1, , Network is unreachable (ICMP type 3 code 0)",
        "fd77:1::1, fd99::1, unreachable, Network is unreachable (ICMPv6 type 1 code 0)",
        "fd77:1::1, fd99::1, , Network is unreachable (ICMPv6 type 1 code 0)",
    })
    void reportsIcmpErrorsFromRouter(String local, String remote, @Nullable String route, String reason)
            throws Exception {
        if (route != null) {
            TestNetwork.in(network().router, "ip route add " + route + " " + remote);
        }
        try {
            TransportEndpoint endpoint = openOn(nodeLoop, network().node, local, node);
            TransportLink link = connect(endpoint, remote);
            OnLoop.run(nodeLoop, () -> {
                link.send(ByteBuffer.allocate(100), 100);
                return null;
            });
            assertEquals(reason, node.takeUnreachable());
        } finally {
            if (route != null) {
                TestNetwork.in(network().router, "ip route del " + route + " " + remote);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"10.77.1.1, 10.77.1.99, ipv4", "fd77:1::1, fd77:1::99, ipv6"})
    void reportsUnresponsiveNeighbour(String local, String remote, String family) throws Exception {
        TestNetwork.in(network().node, "sysctl -qw net." + family + ".neigh.n0.retrans_time_ms=20");
        TransportEndpoint endpoint = openOn(nodeLoop, network().node, local, node);
        TransportLink link = connect(endpoint, remote);
        OnLoop.run(nodeLoop, () -> {
            link.send(ByteBuffer.allocate(100), 100);
            return null;
        });
        assertTrue(node.takeUnreachable().startsWith("No route to host (ICMP"));
    }

    @Test
    void reportsErrorsOnlyWhileServiceIsBound() throws Exception {
        openOn(routerLoop, network().router, "10.77.1.2", router);
        TransportEndpoint endpoint = openOn(nodeLoop, network().node, "10.77.1.1", node);
        TransportLink toClosed = connect(endpoint, "10.77.2.1");
        TransportLink toOpen = connect(endpoint, "10.77.1.2");
        sendAndTake(toClosed, toOpen, 1);
        node.takeUnreachable();
        // An error may still be pending on the socket when the service is unbound.
        OnLoop.run(nodeLoop, () -> {
            toClosed.send(ByteBuffer.allocate(100), 100);
            return null;
        });
        provider.unbindSocketErrors(errors);
        sendAndTake(toClosed, toOpen, 2);
        int reports = node.unreachableCount();
        int reads = errors.reads.get();
        for (int number = 3; number < 100; number++) {
            sendAndTake(toClosed, toOpen, number);
        }
        assertEquals(reports, node.unreachableCount());
        assertEquals(reads, errors.reads.get());
        provider.bindSocketErrors(errors);
        sendAndTake(toClosed, toOpen, 100);
        while (node.unreachableCount() == reports) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    @Test
    void retriesPacketsRejectedByFullInterfaceQueue() throws Exception {
        boolean limited =
                TestNetwork.succeedsIn(network().node, "tc qdisc add dev n0 root tbf rate 8mbit burst 2kb limit 4000");
        assumeTrue(limited, "the kernel has no token bucket filter (tc qdisc add ... tbf fails)");
        try {
            openOn(routerLoop, network().router, "10.77.1.2", router);
            TransportEndpoint endpoint = openOn(nodeLoop, network().node, "10.77.1.1", node);
            TransportLink link = connect(endpoint, "10.77.1.2");
            OnLoop.run(nodeLoop, () -> {
                // Use increasing sizes to prevent segmentation. The token bucket filter may drop part of a group
                // without reporting it.
                for (int number = 0; number < 200; number++) {
                    link.send(ByteBuffer.allocate(400 + number).putInt(0, number), 400 + number);
                }
                return null;
            });
            BitSet arrived = new BitSet();
            while (arrived.cardinality() < 200) {
                take(arrived);
            }
        } finally {
            TestNetwork.in(network().node, "tc qdisc del dev n0 root");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 46})
    void sendsTypeOfServiceAndDontFragmentFlag(int dscp) throws Exception {
        boolean counted = TestNetwork.succeedsIn(
                network().router,
                "sh -c 'nft add table inet seen && nft add chain inet seen input { type filter hook input priority 0 \\; }'");
        assumeTrue(counted, "packets cannot be counted here (nft add table fails)");
        try {
            int codePoint = dscp == 0 ? 4 : dscp;
            TestNetwork.in(
                    network().router,
                    "nft add rule inet seen input udp dport " + port + " ip dscp " + codePoint
                            + " @nh,48,16 and 0x4000 == 0x4000 counter");
            TestNetwork.in(
                    network().router,
                    "nft add rule inet seen input udp dport " + port + " ip6 dscp " + codePoint + " counter");
            openOn(routerLoop, network().router, "10.77.1.2", router);
            openOn(routerLoop, network().router, "fd77:1::2", router);
            for (String[] route : new String[][] {{"10.77.1.1", "10.77.1.2"}, {"fd77:1::1", "fd77:1::2"}}) {
                TransportEndpoint endpoint = openOn(
                        nodeLoop,
                        network().node,
                        new InetSocketAddress(route[0], port),
                        new TransportSettings(dscp),
                        node);
                TransportLink link = connect(endpoint, route[1]);
                OnLoop.run(nodeLoop, () -> {
                    link.send(ByteBuffer.allocate(100), 100);
                    return null;
                });
                router.takePacket();
            }
            String seen = TestNetwork.outputIn(network().router, "nft list table inet seen");
            assertEquals(2, seen.split("counter packets 1 ", -1).length - 1, seen);
        } finally {
            TestNetwork.in(network().router, "nft delete table inet seen");
        }
    }

    private static TestNetwork network() {
        assertNotNull(network);
        return network;
    }

    private void sendAndTake(TransportLink toClosed, TransportLink toOpen, int number) throws Exception {
        OnLoop.run(nodeLoop, () -> {
            toClosed.send(ByteBuffer.allocate(100), 100);
            toOpen.send(ByteBuffer.allocate(100).putInt(0, number), 100);
            return null;
        });
        assertEquals(number, ByteBuffer.wrap(router.takePacket().bytes()).getInt());
    }

    private void take(BitSet arrived) throws InterruptedException {
        arrived.set(ByteBuffer.wrap(router.takePacket().bytes()).getInt());
    }

    /** Returns packets of 100 bytes that start with their sequence number. */
    private static ByteBuffer frame(int number, int packets) {
        ByteBuffer frame = ByteBuffer.allocate(100 * packets);
        for (int packet = 0; packet < packets; packet++) {
            frame.putInt(100 * packet, number * packets + packet);
        }
        return frame;
    }

    private TransportLink connect(TransportEndpoint endpoint, String remote) throws Exception {
        return connect(endpoint, remote, port);
    }

    private TransportLink connect(TransportEndpoint endpoint, String remote, int remotePort) throws Exception {
        return OnLoop.run(nodeLoop, () -> endpoint.connect(new InetSocketAddress(remote, remotePort)));
    }

    private TransportEndpoint openOn(NodeEventLoop loop, String namespace, String local, RecordingListener listener)
            throws Exception {
        return openOn(loop, namespace, new InetSocketAddress(local, port), TransportSettings.DEFAULT, listener);
    }

    private TransportEndpoint openOn(
            NodeEventLoop loop,
            String namespace,
            InetSocketAddress local,
            TransportSettings settings,
            RecordingListener listener)
            throws Exception {
        provider.bindSocketErrors(errors);
        TestNetwork.enter(loop, namespace);
        return OnLoop.run(loop, () -> provider.open(loop, local, settings, listener));
    }
}
