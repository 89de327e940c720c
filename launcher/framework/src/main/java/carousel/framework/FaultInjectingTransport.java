package carousel.framework;

import carousel.api.loop.EventLoop;
import carousel.api.transport.LinkKeys;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a real transport and drops outgoing and incoming packets that would cross a simulated partition or cut link.
 * Other packets pass unchanged.
 */
final class FaultInjectingTransport implements TransportProvider {
    private final TransportProvider real;
    private final LoopbackNetwork network;
    private final FaultInjector faults;

    FaultInjectingTransport(TransportProvider real, LoopbackNetwork network, FaultInjector faults) {
        this.real = real;
        this.network = network;
        this.faults = faults;
    }

    @Override
    public String name() {
        return real.name();
    }

    @Override
    public int overheadBytes() {
        return real.overheadBytes();
    }

    @Override
    public TransportEndpoint open(
            EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener listener)
            throws IOException {
        Endpoint endpoint = new Endpoint(network.place(local), listener);
        endpoint.real = real.open(loop, local, settings, endpoint);
        return endpoint;
    }

    private final class Endpoint implements TransportEndpoint, TransportListener {
        private final LoopbackNetwork.@Nullable Place localPlace;
        private final TransportListener listener;
        private final List<Link> links = new ArrayList<>();
        private @Nullable TransportEndpoint real;

        Endpoint(LoopbackNetwork.@Nullable Place localPlace, TransportListener listener) {
            this.localPlace = localPlace;
            this.listener = listener;
        }

        private TransportEndpoint real() {
            TransportEndpoint opened = real;
            if (opened == null) {
                throw new IllegalStateException("The endpoint is used before it is open.");
            }
            return opened;
        }

        @Override
        public InetSocketAddress localAddress() {
            return real().localAddress();
        }

        @Override
        public TransportLink connect(InetSocketAddress remote) {
            Link link = new Link(this, network.place(remote), real().connect(remote));
            links.add(link);
            return link;
        }

        @Override
        public void useKeys(LinkKeys keys) {
            real().useKeys(keys);
        }

        @Override
        public void close() {
            links.clear();
            real().close();
        }

        @Override
        public void received(ByteBuffer packet, InetSocketAddress source) {
            if (!faults.isCut(localPlace, network.place(source))) {
                listener.received(packet, source);
            }
        }

        @Override
        public void failed(Throwable cause) {
            listener.failed(cause);
        }

        @Override
        public void authenticationFailed(InetSocketAddress peer) {
            if (!faults.isCut(localPlace, network.place(peer))) {
                listener.authenticationFailed(peer);
            }
        }

        @Override
        public void packetTooLong(TransportLink link, int packetSizeBytes, int pathMtuBytes) {
            Link known = find(link);
            if (known != null) {
                listener.packetTooLong(known, packetSizeBytes, pathMtuBytes);
            }
        }

        @Override
        public void unreachable(TransportLink link, String reason) {
            Link known = find(link);
            if (known != null && !faults.isCut(localPlace, known.remotePlace)) {
                listener.unreachable(known, reason);
            }
        }

        @Override
        public void portClosed(TransportLink link, String reason) {
            Link known = find(link);
            if (known != null && !faults.isCut(localPlace, known.remotePlace)) {
                listener.portClosed(known, reason);
            }
        }

        /** Returns the wrapper of a real link, or null if there is none. */
        @SuppressWarnings("ReferenceEquality") // Links are compared by identity.
        private @Nullable Link find(TransportLink link) {
            for (Link known : links) {
                if (known.real == link) {
                    return known;
                }
            }
            return null;
        }
    }

    private final class Link implements TransportLink {
        private final Endpoint endpoint;
        private final LoopbackNetwork.@Nullable Place remotePlace;
        private final TransportLink real;

        Link(Endpoint endpoint, LoopbackNetwork.@Nullable Place remotePlace, TransportLink real) {
            this.endpoint = endpoint;
            this.remotePlace = remotePlace;
            this.real = real;
        }

        @Override
        public InetSocketAddress remoteAddress() {
            return real.remoteAddress();
        }

        @Override
        public boolean isConnected() {
            return real.isConnected();
        }

        @Override
        public void send(ByteBuffer packets, int packetSizeBytes) {
            if (!faults.isCut(endpoint.localPlace, remotePlace)) {
                real.send(packets, packetSizeBytes);
            }
        }

        @Override
        public long lostPackets() {
            return real.lostPackets();
        }

        @Override
        public long retriedPackets() {
            return real.retriedPackets();
        }

        @Override
        public void reconnect() {
            real.reconnect();
        }

        @Override
        public void close() {
            endpoint.links.remove(this);
            real.close();
        }
    }
}
