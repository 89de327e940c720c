package carousel.itest.simulator;

import carousel.api.internal.knet.Knet;
import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import carousel.knet.internal.wire.Header;
import carousel.knet.internal.wire.Ping;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** UDP over Ethernet for one incarnation of a node. The address 10.LINK.X.Y encodes the link and the node id. */
final class SimulatedTransport implements TransportProvider {
    private static final int PORT = 5405;
    private static final int INTERFACE_MTU_BYTES = 1500;
    private static final int UDP_HEADER_BYTES = 8;
    private static final int MAX_PACKET_BYTES = INTERFACE_MTU_BYTES - 20 - UDP_HEADER_BYTES;

    private final SimulatedNetwork network;
    private final SimulatedNode node;
    private final boolean isDaemon;
    private final @Nullable Endpoint[] endpoints = new @Nullable Endpoint[Knet.MAX_LINKS];

    SimulatedTransport(SimulatedNetwork network, SimulatedNode node, boolean isDaemon) {
        this.isDaemon = isDaemon;
        this.network = network;
        this.node = node;
    }

    static InetSocketAddress address(int nodeId, int link) {
        try {
            byte[] bytes = {10, (byte) link, (byte) (nodeId >> 8), (byte) nodeId};
            return new InetSocketAddress(InetAddress.getByAddress(bytes), PORT);
        } catch (UnknownHostException e) {
            throw new AssertionError("Four bytes are always a valid address.", e);
        }
    }

    /** Makes the peers take this node for a daemon. They would otherwise take it for a Carousel node. */
    private static void removeCarouselMark(ByteBuffer packet) {
        if (Header.type(packet, 0) == Header.TYPE_PING) {
            packet.putInt(Ping.MARK_OFFSET, 0);
        }
    }

    /** Passes a packet from the network to knet, which may modify it. */
    void arrived(int from, int link, byte[] packet) {
        Endpoint endpoint = endpoints[link];
        Path path = endpoint == null ? null : endpoint.paths.get(from);
        if (endpoint != null && path != null) {
            endpoint.listener.received(ByteBuffer.wrap(packet), path.remote);
        }
    }

    /** Passes an ICMP "port unreachable" from another host to knet. */
    void refused(int by, int link) {
        Endpoint endpoint = endpoints[link];
        Path path = endpoint == null ? null : endpoint.paths.get(by);
        if (endpoint != null && path != null) {
            endpoint.listener.portClosed(path, "Connection refused");
        }
    }

    @Override
    public String name() {
        return "udp";
    }

    @Override
    public int overheadBytes() {
        return UDP_HEADER_BYTES;
    }

    @Override
    public TransportEndpoint open(
            EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener listener) {
        Endpoint endpoint = new Endpoint(local, listener);
        endpoints[endpoint.link] = endpoint;
        return endpoint;
    }

    private final class Endpoint implements TransportEndpoint {
        private final InetSocketAddress local;
        private final TransportListener listener;
        private final int link;
        private final Map<Integer, Path> paths = new HashMap<>();

        Endpoint(InetSocketAddress local, TransportListener listener) {
            this.local = local;
            this.listener = listener;
            link = local.getAddress().getAddress()[1];
        }

        @Override
        public InetSocketAddress localAddress() {
            return local;
        }

        @Override
        public TransportLink connect(InetSocketAddress remote) {
            Path path = new Path(this, remote);
            paths.put(path.peer, path);
            return path;
        }

        @Override
        public void close() {
            endpoints[link] = null;
            paths.values().forEach(path -> path.closed = true);
        }
    }

    private final class Path implements TransportLink {
        private final Endpoint endpoint;
        private final InetSocketAddress remote;
        private final int peer;
        private boolean closed;

        Path(Endpoint endpoint, InetSocketAddress remote) {
            this.endpoint = endpoint;
            this.remote = remote;
            peer = ByteBuffer.wrap(remote.getAddress().getAddress()).getChar(2);
        }

        @Override
        public InetSocketAddress remoteAddress() {
            return remote;
        }

        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public void send(ByteBuffer packets, int packetSizeBytes) {
            for (int at = packets.position(); at < packets.limit() && !closed; at += packetSizeBytes) {
                int length = Math.min(packetSizeBytes, packets.limit() - at);
                if (length > MAX_PACKET_BYTES) {
                    endpoint.listener.packetTooLong(this, length, INTERFACE_MTU_BYTES);
                } else {
                    byte[] packet = new byte[length];
                    packets.get(at, packet);
                    if (isDaemon) {
                        removeCarouselMark(ByteBuffer.wrap(packet));
                    }
                    network.sendPacket(node, peer, endpoint.link, packet);
                }
            }
        }

        @Override
        public void close() {
            closed = true;
            endpoint.paths.remove(peer, this);
        }
    }
}
