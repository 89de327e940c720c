package carousel.knet.internal.connectivity;

import carousel.api.internal.knet.Connectivity;
import carousel.api.internal.knet.ConnectivitySettings;
import carousel.api.internal.knet.Knet;
import carousel.api.internal.knet.KnetListener;
import carousel.api.internal.knet.LinkSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.knet.LinkStatus;
import carousel.api.knet.PeerReport;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualLoop;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.KnetComponent;
import carousel.knet.internal.TestCrypto;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

/** Fully connected link managers in virtual time, with faults on single paths and nodes that can be paused. */
final class Mesh {
    static final long TOKEN_MILLIS = 3000;
    static final ConnectivitySettings ENABLED = new ConnectivitySettings(true, TOKEN_MILLIS, 7, 42);

    /** A packet that is about to arrive. */
    record Packet(int from, int to, int link, int bytes) {
        boolean isBetween(int one, int other) {
            return (from == one && to == other) || (from == other && to == one);
        }

        boolean touches(int node) {
            return from == node || to == node;
        }
    }

    final VirtualClock clock = new VirtualClock();
    final VirtualNetwork network = new VirtualNetwork(clock, 1);
    Predicate<Packet> drop = packet -> false;
    ToIntFunction<Packet> delayMillis = packet -> 0;

    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final int size;
    private final int links;

    /** Creates a network on which no node runs yet. */
    Mesh(int size, int links) {
        this.size = size;
        this.links = links;
    }

    /** Starts all nodes with the additions enabled, and waits until their timeouts have settled. */
    static Mesh started(int size, int links, UnaryOperator<KnetSettings> settings) {
        Mesh mesh = new Mesh(size, links);
        for (int id = 1; id <= size; id++) {
            mesh.start(settings.apply(KnetSettings.defaults(id)), ENABLED);
            mesh.run(37);
        }
        mesh.run(12_000);
        return mesh;
    }

    static Mesh started(int size, int links) {
        return started(size, links, settings -> settings);
    }

    Node start(KnetSettings settings, ConnectivitySettings connectivity) {
        Node node = new Node(settings, connectivity);
        nodes.put(settings.hostId(), node);
        return node;
    }

    Node node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    void run(long millis) {
        clock.runMillis(millis);
    }

    /** Lets time pass while all nodes probe, as they do when the ring is stalled. */
    void runStalled(long millis) {
        for (long left = millis; left > 0; left -= 250) {
            nodes.values().forEach(node -> node.submit(node.connectivity::probeAll));
            run(Math.min(250, left));
        }
    }

    /** Sends a message, and returns whether it arrives intact, once, and with the right sender. */
    boolean delivers(int from, int to, int bytes) {
        byte[] content = new byte[bytes];
        for (int i = 0; i < bytes; i++) {
            content[i] = (byte) (i * 31 + from);
        }
        node(to).received.clear();
        node(from).knet.broadcast(ByteBuffer.wrap(content), false);
        run(1);
        return node(to).received.equals(List.of(Map.entry(from, ByteBuffer.wrap(content))));
    }

    final class Node implements KnetListener, EventLoop, TransportProvider {
        final Knet knet;
        final Connectivity connectivity;
        final List<Map.Entry<Integer, ByteBuffer>> received = new ArrayList<>();
        final List<String> events = new ArrayList<>();
        final KnetComponent component = new KnetComponent();
        int notifications;

        private final int id;
        private final VirtualLoop loop = new VirtualLoop(clock);
        private long resumeNanos = clock.nanoTime();

        private Node(KnetSettings settings, ConnectivitySettings connectivitySettings) {
            id = settings.hostId();
            component.bindTransport(this, Map.of());
            component.bindCrypto(new TestCrypto("nss"), Map.of());
            knet = component.open(settings, this, this);
            connectivity = knet.connectivity();
            connectivity.configure(connectivitySettings);
            long tokenMillis = TOKEN_MILLIS + Math.max(0, size - 2) * 650L;
            for (int peer = 1; peer <= size; peer++) {
                if (peer != id) {
                    addPeer(peer, tokenMillis);
                }
            }
        }

        private void addPeer(int peer, long tokenMillis) {
            knet.addHost(peer, "node" + peer);
            for (int link = 0; link < links; link++) {
                InetSocketAddress local = VirtualNetwork.address(id, link, false);
                InetSocketAddress remote = VirtualNetwork.address(peer, link, false);
                knet.addLink(
                        peer,
                        new LinkSettings(link, "udp", local, remote, 1, tokenMillis / 4, tokenMillis / 2, 2048, 2));
            }
        }

        void pause(long millis) {
            resumeNanos = clock.nanoTime() + millis * 1_000_000;
        }

        /** Runs a task now, or when the pause has ended. */
        void submit(Runnable task) {
            long waitNanos = resumeNanos - clock.nanoTime();
            if (waitNanos > 0) {
                clock.at(waitNanos, task);
            } else {
                task.run();
            }
        }

        LinkStatus link(int peer, int number) {
            return knet.links().stream()
                    .filter(link -> link.hostId() == peer && link.linkNumber() == number)
                    .findFirst()
                    .orElseThrow();
        }

        /** Returns what this node knows about an observer's measurements of a peer. */
        PeerReport report(int observer, int peer) {
            return connectivity.view().reports().stream()
                    .filter(report -> report.nodeId() == observer)
                    .flatMap(report -> report.peers().stream())
                    .filter(report -> report.nodeId() == peer)
                    .findFirst()
                    .orElseThrow();
        }

        long unansweredMillis(int peer) {
            return connectivity.unansweredNanos(peer) / 1_000_000;
        }

        @Override
        public void received(int sourceHostId, ByteBuffer message) {
            received.add(Map.entry(
                    sourceHostId,
                    ByteBuffer.allocate(message.remaining()).put(message).flip()));
        }

        @Override
        public void reachabilityChanged(int hostId, boolean reachable) {
            if (!reachable) {
                events.add(hostId + " unreachable");
            }
        }

        @Override
        public void connectivityChanged() {
            notifications++;
        }

        @Override
        public long nanoTime() {
            return clock.nanoTime();
        }

        @Override
        public boolean inEventLoop() {
            return true;
        }

        @Override
        public void execute(Runnable task) {
            loop.execute(() -> submit(task));
        }

        @Override
        public LoopTimer newTimer(Runnable task) {
            return loop.newTimer(() -> submit(task));
        }

        @Override
        public String name() {
            return "udp";
        }

        @Override
        public int overheadBytes() {
            return 8;
        }

        @Override
        public TransportEndpoint open(
                EventLoop owner, InetSocketAddress local, TransportSettings settings, TransportListener listener)
                throws IOException {
            return network.provider("udp").open(loop, local, settings, new TransportListener() {
                @Override
                public void received(ByteBuffer bytes, InetSocketAddress source) {
                    byte[] address = source.getAddress().getAddress();
                    Packet packet = new Packet(address[3], id, address[1], bytes.remaining());
                    if (!drop.test(packet)) {
                        clock.at(
                                delayMillis.applyAsInt(packet) * 1_000_000L,
                                () -> submit(() -> listener.received(bytes, source)));
                    }
                }

                @Override
                public void packetTooLong(TransportLink link, int packetSizeBytes, int pathMtuBytes) {
                    listener.packetTooLong(link, packetSizeBytes, pathMtuBytes);
                }

                @Override
                public void unreachable(TransportLink link, String reason) {
                    listener.unreachable(link, reason);
                }

                @Override
                public void portClosed(TransportLink link, String reason) {
                    listener.portClosed(link, reason);
                }
            });
        }
    }
}
