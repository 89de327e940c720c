package carousel.transport.sctp.internal;

import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A listening SCTP address. It accepts associations only from peers that have a link, and aborts others without reading
 * from them.
 */
final class SctpEndpoint implements TransportEndpoint, Sctp.Acceptor {
    private final EventLoop loop;
    private final TransportListener listener;
    private final Consumer<SctpEndpoint> whenClosed;
    private final Map<InetAddress, Peer> peers = new HashMap<>();
    private @Nullable Sctp sctp;
    private boolean isClosed;

    SctpEndpoint(EventLoop loop, TransportListener listener, Consumer<SctpEndpoint> whenClosed) {
        this.loop = loop;
        this.listener = listener;
        this.whenClosed = whenClosed;
    }

    void use(Sctp opened) {
        sctp = opened;
    }

    private Sctp sctp() {
        return Objects.requireNonNull(sctp, "open");
    }

    EventLoop loop() {
        return loop;
    }

    @Override
    public InetSocketAddress localAddress() {
        return sctp().localAddress();
    }

    @Override
    public TransportLink connect(InetSocketAddress remote) {
        if (remote.isUnresolved()) {
            throw new IllegalArgumentException("The host name of " + remote + " has no address.");
        }
        Peer peer = peers.computeIfAbsent(remote.getAddress(), _ -> new Peer());
        SctpLink link = new SctpLink(sctp(), loop, listener, remote, this::remove);
        peer.links.add(link);
        link.connect();
        return link;
    }

    private void remove(SctpLink link) {
        InetAddress address = link.remoteAddress().getAddress();
        Peer peer = peers.get(address);
        if (peer != null && peer.links.remove(link) && peer.links.isEmpty()) {
            peers.remove(address);
            peer.abortAccepted();
        }
    }

    @Override
    public @Nullable AssociationListener accepted(Association association, InetSocketAddress source) {
        Peer peer = peers.get(source.getAddress());
        if (peer == null || isClosed) {
            return null;
        }
        peer.accept(association);
        return new Accepted(peer, association, source);
    }

    private final class Accepted implements AssociationListener {
        private final Peer peer;
        private final Association association;
        private final InetSocketAddress source;

        Accepted(Peer peer, Association association, InetSocketAddress source) {
            this.peer = peer;
            this.association = association;
            this.source = source;
        }

        @Override
        public void connected() {}

        @Override
        public void received(ByteBuffer packet) {
            peer.packetReceived();
            listener.received(packet, source);
        }

        @Override
        public void ended(String reason, boolean isRefused) {
            peer.remove(association);
        }
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            whenClosed.accept(this);
            peers.values().stream()
                    .flatMap(peer -> peer.links.stream())
                    .toList()
                    .forEach(SctpLink::close);
            sctp().close();
        }
    }
}
