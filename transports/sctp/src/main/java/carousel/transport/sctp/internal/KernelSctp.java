package carousel.transport.sctp.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.loop.EventLoop;
import carousel.api.process.ThreadPools;
import carousel.loop.PacketBatches;
import com.sun.nio.sctp.AbstractNotificationHandler;
import com.sun.nio.sctp.MessageInfo;
import com.sun.nio.sctp.SctpChannel;
import com.sun.nio.sctp.SctpServerChannel;
import com.sun.nio.sctp.SctpStandardSocketOptions;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.Channel;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Implements SCTP with the JDK's channels. The event loop opens associations and sends. A separate socket thread
 * selects and reads, because the event loop can wait only for Netty's channels.
 */
final class KernelSctp implements Sctp {
    private static final Logger LOG = SubsystemLog.of("KNET");

    /** The maximum number of messages read from one association before the others are served. */
    private static final int MAX_MESSAGES_PER_READ = 64;

    /** The requested send buffer size. The kernel caps it at its own limit. */
    private static final int SEND_BUFFER_BYTES = 1 << 21;

    private static final class IgnoreNotifications extends AbstractNotificationHandler<Void> {}

    private final EventLoop loop;
    private final Acceptor acceptor;
    private final SocketMarker marker;
    private final Selector selector;
    private final SctpServerChannel server;
    private final IgnoreNotifications ignoreNotifications = new IgnoreNotifications();

    /**
     * Passes received packets to the event loop. If the loop falls behind, reading stops and SCTP's flow control slows
     * the peers down.
     */
    private final PacketBatches<KernelAssociation> incoming;

    private final InetSocketAddress localAddress;
    private volatile boolean isClosed;

    /**
     * Binds the address and starts the socket thread.
     *
     * @throws IOException if the address cannot be bound
     * @throws UnsupportedOperationException if the system does not support SCTP
     */
    KernelSctp(EventLoop loop, InetSocketAddress local, Acceptor acceptor, SocketMarker marker) throws IOException {
        this.marker = marker;
        this.loop = loop;
        this.acceptor = acceptor;
        incoming = new PacketBatches<>(loop, SctpLink.MAX_PACKET_BYTES, KernelAssociation::deliver);
        server = SctpServerChannel.open();
        Selector opened = null;
        try {
            opened = Selector.open();
            server.configureBlocking(false);
            server.bind(local);
            server.register(opened, SelectionKey.OP_ACCEPT);
            localAddress = new InetSocketAddress(local.getAddress(), portOf(server));
            marker.apply(localAddress);
            selector = opened;
            ThreadPools.startWhenPossible("carousel-sctp-" + localAddress.getPort(), this::run);
        } catch (IOException | RuntimeException | Error e) {
            server.close();
            if (opened != null) {
                opened.close();
            }
            throw e;
        }
    }

    private static int portOf(SctpServerChannel channel) throws IOException {
        return ((InetSocketAddress) channel.getAllLocalAddresses().iterator().next()).getPort();
    }

    // ---- Called on the event loop

    @Override
    public InetSocketAddress localAddress() {
        return localAddress;
    }

    @Override
    public Association connect(InetSocketAddress remote, AssociationListener listener) throws IOException {
        SctpChannel channel = SctpChannel.open();
        KernelAssociation association = new KernelAssociation(this, channel, listener);
        try {
            prepare(channel);
            // Bind to the link's address, by which the peer identifies this node.
            channel.bind(new InetSocketAddress(localAddress.getAddress(), 0));
            marker.apply((InetSocketAddress)
                    channel.getAllLocalAddresses().iterator().next());
            boolean isConnected = channel.connect(remote);
            register(association, isConnected ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT);
            if (isConnected) {
                loop.execute(association::connected);
            }
        } catch (ConnectException e) { // Over loopback, the connect fails immediately.
            channel.close();
            loop.execute(() -> association.ended(reason(e), true));
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e instanceof IOException refused ? refused : new IOException(reason(e), e);
        }
        return association;
    }

    private static void prepare(SctpChannel channel) throws IOException {
        channel.configureBlocking(false);
        channel.setOption(SctpStandardSocketOptions.SCTP_NODELAY, true);
        channel.setOption(SctpStandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES);
        // Abort on close. Otherwise the kernel could deliver stale packets many seconds later.
        channel.setOption(SctpStandardSocketOptions.SO_LINGER, 0);
    }

    private void register(KernelAssociation association, int operations) throws IOException {
        association.channel().register(selector, operations, association);
        selector.wakeup();
    }

    private void admit(KernelAssociation association, InetSocketAddress source) {
        AssociationListener listener = isClosed ? null : acceptor.accepted(association, source);
        if (listener == null) {
            association.abort();
            return;
        }
        association.listener(listener);
        try {
            register(association, SelectionKey.OP_READ);
        } catch (IOException | ClosedSelectorException e) {
            association.ended(reason(e), false); // It was closed before it could be registered.
        }
    }

    /** Closes a channel and wakes the selector, which then releases the socket. */
    void close(Channel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("transport: Cannot close an SCTP socket", e);
        }
        selector.wakeup();
    }

    @Override
    public void close() {
        isClosed = true;
        incoming.close();
        selector.wakeup();
    }

    // ---- Called on either thread

    /** Closes an association after an error, and reports that in a later task of the event loop. */
    void fail(KernelAssociation association, IOException cause) {
        close(association.channel());
        boolean isRefused = cause instanceof ConnectException;
        loop.tryExecute(() -> association.ended(reason(cause), isRefused));
    }

    // ---- Called on the socket thread

    private void run() {
        try {
            while (!isClosed && loop.isAlive()) {
                selector.select(this::ready);
                incoming.submit();
            }
        } catch (IOException e) {
            LOG.error("transport: The SCTP socket thread for {} failed, so its links stop receiving", localAddress, e);
        } finally {
            Set<SelectionKey> keys = Set.copyOf(selector.keys());
            keys.forEach(key -> close(key.channel()));
            closeSelector();
        }
    }

    private void closeSelector() {
        try {
            selector.close();
        } catch (IOException e) {
            LOG.debug("transport: Cannot close the SCTP selector", e);
        }
    }

    private void ready(SelectionKey key) {
        if (!(key.attachment() instanceof KernelAssociation association)) {
            accept();
            return;
        }
        try {
            if (key.isConnectable() && association.channel().finishConnect()) {
                key.interestOps(SelectionKey.OP_READ);
                loop.tryExecute(association::connected);
            } else if (key.isReadable()) {
                read(association);
            }
        } catch (IOException e) {
            fail(association, e);
        } catch (CancelledKeyException e) {
            // The event loop has just closed the association.
        }
    }

    private void accept() {
        SctpChannel channel = null;
        try {
            channel = server.accept();
            if (channel != null) {
                prepare(channel);
                marker.apply(localAddress); // an accepted socket may not inherit the DSCP and priority
                InetSocketAddress source = (InetSocketAddress)
                        channel.getRemoteAddresses().iterator().next();
                KernelAssociation association = new KernelAssociation(this, channel, null);
                if (!loop.tryExecute(() -> admit(association, source))) {
                    channel.close();
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("transport: An SCTP association closed before it was accepted: {}", e.getMessage());
            if (channel != null) {
                close(channel);
            }
        }
    }

    private void read(KernelAssociation association) throws IOException {
        for (int i = 0; i < MAX_MESSAGES_PER_READ; i++) {
            ByteBuffer buffer = buffer();
            if (buffer == null) {
                return;
            }
            int start = buffer.position();
            MessageInfo message = association.channel().receive(buffer, null, ignoreNotifications);
            if (message == null) {
                return;
            }
            if (message.bytes() < 0) {
                throw new IOException("the peer closed the association");
            }
            if (association.reassembler().complete(buffer, start, message.isComplete())) {
                incoming.add(association);
            }
        }
    }

    private @Nullable ByteBuffer buffer() throws IOException {
        try {
            return incoming.nextBuffer();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static String reason(Exception e) {
        return String.valueOf(e.getMessage());
    }
}
