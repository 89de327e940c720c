package carousel.sample.transport.tcp;

import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportSettings;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** A listening address. This is the side of the transport that the node's event loop uses. */
final class TcpEndpoint implements TransportEndpoint {
    /** The type of service that libknet uses by default: low delay. */
    private static final int LOW_DELAY = 0x10;

    private final EventLoop loop;
    private final TransportListener listener;
    private final TransportSettings settings;
    private final Consumer<TcpEndpoint> whenClosed;
    private final NetworkThread network;
    private final List<TcpLink> links = new ArrayList<>();

    /** Set before the endpoint is visible to other threads. */
    private InetSocketAddress localAddress;

    private boolean closed;

    TcpEndpoint(
            EventLoop loop, TransportListener listener, TransportSettings settings, Consumer<TcpEndpoint> whenClosed)
            throws IOException {
        this.loop = loop;
        this.listener = listener;
        this.settings = settings;
        this.whenClosed = whenClosed;
        network = new NetworkThread(this);
    }

    /**
     * Binds the address and starts the network thread.
     *
     * @throws IOException if the address cannot be bound; nothing is left open
     */
    void bind(InetSocketAddress local) throws IOException {
        localAddress = network.listen(local);
        network.start(localAddress);
    }

    @Override
    public InetSocketAddress localAddress() {
        return localAddress;
    }

    @Override
    public TransportLink connect(InetSocketAddress remote) {
        if (remote.isUnresolved()) {
            throw new IllegalArgumentException("The host name of " + remote + " has no address.");
        }
        TcpLink link = new TcpLink(this, remote);
        links.add(link);
        network.execute(link.connection()::open);
        return link;
    }

    /**
     * Closes the endpoint. Queued packets, such as the node's leave message, are still sent if the socket accepts them.
     */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            whenClosed.accept(this);
            List.copyOf(links).forEach(TcpLink::close);
            network.end();
        }
    }

    void remove(OutgoingConnection connection) {
        links.removeIf(link -> link.connection() == connection);
        network.execute(connection::shutDown);
    }

    void wakeUp() {
        network.wakeUp();
    }

    /** Reports an oversized packet. The listener is called after the failed send has returned, never during it. */
    void tooLong(TcpLink link, int packetSizeBytes) {
        notifyListener(link, () -> listener.packetTooLong(link, packetSizeBytes, 0));
    }

    /** Reports an unreachable peer. Called on the network thread. */
    void unreachable(TcpLink link, String reason) {
        notifyListener(link, () -> listener.unreachable(link, reason));
    }

    /** Reports that the peer's host refused the connection. Called on the network thread. */
    void refused(TcpLink link, String reason) {
        notifyListener(link, () -> listener.portClosed(link, reason));
    }

    private void notifyListener(TcpLink link, Runnable callback) {
        onLoop(() -> {
            if (!closed && !link.isClosed()) {
                callback.run();
            }
        });
    }

    /** Returns whether the endpoint is closed and must deliver no more packets. Called on the event loop. */
    boolean isClosed() {
        return closed;
    }

    TransportListener listener() {
        return listener;
    }

    NetworkThread network() {
        return network;
    }

    /** Runs a task on the event loop. If the loop has stopped, stops the network thread and returns false. */
    boolean onLoop(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            network.end();
            return false;
        }
    }

    /** Opens a non-blocking socket for an outgoing connection. */
    SocketChannel newChannel() throws IOException {
        InetAddress own = localAddress.getAddress();
        SocketChannel channel = SocketChannel.open(
                own instanceof Inet6Address ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET);
        try {
            apply(channel);
            // Bind to the link's address, by which the peer identifies this node.
            return channel.bind(new InetSocketAddress(own, 0));
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    void apply(SocketChannel channel) throws IOException {
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        setTypeOfService(channel);
    }

    private void setTypeOfService(NetworkChannel channel) throws IOException {
        if (channel.supportedOptions().contains(StandardSocketOptions.IP_TOS)) {
            channel.setOption(
                    StandardSocketOptions.IP_TOS, settings.ipDscp() == 0 ? LOW_DELAY : settings.ipDscp() << 2);
        }
    }
}
