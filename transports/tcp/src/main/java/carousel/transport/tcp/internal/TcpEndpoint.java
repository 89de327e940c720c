package carousel.transport.tcp.internal;

import carousel.api.loop.EventLoop;
import carousel.api.transport.LinkKeys;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A listening TCP address. It accepts connections only from peers that have a link, and closes others without reading
 * from them.
 */
final class TcpEndpoint implements TransportEndpoint, StreamSockets.Acceptor {
    private final EventLoop loop;
    private final TransportListener listener;
    private final Consumer<TcpEndpoint> whenClosed;
    private final List<TcpLink> links = new ArrayList<>();
    private @Nullable StreamSockets sockets;
    private boolean isClosed;

    TcpEndpoint(EventLoop loop, TransportListener listener, Consumer<TcpEndpoint> whenClosed) {
        this.loop = loop;
        this.listener = listener;
        this.whenClosed = whenClosed;
    }

    void use(StreamSockets opened) {
        sockets = opened;
    }

    private StreamSockets sockets() {
        return Objects.requireNonNull(sockets, "open");
    }

    EventLoop loop() {
        return loop;
    }

    @Override
    public InetSocketAddress localAddress() {
        return sockets().localAddress();
    }

    @Override
    public TransportLink connect(InetSocketAddress remote) {
        if (remote.isUnresolved()) {
            throw new IllegalArgumentException("The host name of " + remote + " has no address.");
        }
        TcpLink link = new TcpLink(sockets(), loop, listener, remote, links::remove);
        links.add(link);
        link.connect();
        return link;
    }

    @Override
    public boolean admits(InetAddress source) {
        return links.stream().anyMatch(link -> link.remoteAddress().getAddress().equals(source));
    }

    @Override
    public @Nullable ConnectionListener accepted(LinkConnection connection, InetSocketAddress peer) {
        for (TcpLink link : links) {
            if (link.remoteAddress().equals(peer)) {
                return link.accept(connection);
            }
        }
        return null;
    }

    @Override
    public void authenticationFailed(InetSocketAddress peer) {
        listener.authenticationFailed(peer);
    }

    @Override
    public void useKeys(LinkKeys keys) {
        links.forEach(TcpLink::expectReconnect);
        sockets().useKeys(keys);
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            whenClosed.accept(this);
            sockets().close(); // Stop listening first, so that peers that reconnect immediately are refused.
            List.copyOf(links).forEach(TcpLink::close);
        }
    }
}
