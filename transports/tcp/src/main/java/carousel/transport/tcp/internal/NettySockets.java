package carousel.transport.tcp.internal;

import carousel.api.loop.LoopTimer;
import carousel.api.transport.LinkKeys;
import carousel.api.transport.TransportSettings;
import carousel.common.log.Futures;
import carousel.loop.NettyEventLoop;
import carousel.transport.tcp.internal.RejectionLog.Cause;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketChannelConfig;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The TCP sockets of one endpoint, served by Netty on the event loop. */
final class NettySockets implements StreamSockets {
    /** The limit on queued bytes per connection, in addition to the kernel's buffer. Further packets are dropped. */
    static final int QUEUE_BYTES = 4 << 20;

    /** The limit on pending handshakes per source address. A healthy peer needs one, or two while it reconnects. */
    static final int MAX_PENDING_HANDSHAKES = 4;

    private static final int CONNECT_TIMEOUT_MILLIS = 1500;
    private static final long ACCEPT_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Large enough for several packets per read, so that few packets need reassembly. */
    private static final int MAX_READ_BYTES = 1 << 18;

    private static final int INITIAL_READ_BYTES = 2048;

    /** Limits how long a fast peer can delay the event loop's other work. */
    private static final int MAX_READS_PER_WAKE_UP = 2;

    private static final int TOS_LOW_DELAY = 0x10;
    private static final int DSCP_SHIFT = 2;

    private static final int SOL_SOCKET = 1;
    private static final int PRIORITY_INTERACTIVE = 6;
    private static final IntegerUnixChannelOption SO_PRIORITY =
            new IntegerUnixChannelOption("SO_PRIORITY", SOL_SOCKET, 12);
    private static final IntegerUnixChannelOption IP_TOS = new IntegerUnixChannelOption("RAW_IP_TOS", 0, 1);
    private static final IntegerUnixChannelOption IPV6_TCLASS = new IntegerUnixChannelOption("IPV6_TCLASS", 41, 67);

    private final NettyEventLoop loop;
    private final ConnectionSecurity security;
    private final Acceptor acceptor;
    private final RejectionLog rejections;
    private final SocketProtocolFamily family;
    private final int typeOfService;
    private final ServerSocketChannel server;
    private final InetSocketAddress localAddress;

    /** The incoming connections that have not been closed. */
    private final Set<TcpConnection> accepted = new HashSet<>();

    /** All connections in both directions, including those that are still being set up. */
    private final Set<TcpConnection> connections = new HashSet<>();

    /**
     * Binds the listening socket. Call this only on the event loop.
     *
     * @throws IOException with the system's error message if the address cannot be bound
     */
    NettySockets(
            NettyEventLoop loop,
            InetSocketAddress local,
            TransportSettings settings,
            ConnectionSecurity security,
            Acceptor acceptor)
            throws IOException {
        this.loop = loop;
        this.security = security;
        this.acceptor = acceptor;
        rejections = new RejectionLog(loop, OpenEndpoints.format(local));
        family = local.getAddress() instanceof Inet6Address ? SocketProtocolFamily.INET6 : SocketProtocolFamily.INET;
        typeOfService = settings.ipDscp() == 0 ? TOS_LOW_DELAY : settings.ipDscp() << DSCP_SHIFT;
        try {
            server = loop.newServerSocketChannel(family);
        } catch (ChannelException e) {
            throw new IOException(reason(e), e);
        }
        try {
            allowAbsentAddress(server);
            markHandshakes(server.config());
            server.pipeline().addLast(new AcceptHandler());
            complete(loop.netty().register(server));
            complete(server.bind(local));
        } catch (IOException | ChannelException e) {
            server.unsafe().closeForcibly();
            throw new IOException(reason(e), e);
        } catch (RuntimeException | Error e) {
            server.unsafe().closeForcibly(); // The next provider needs the port.
            throw e;
        }
        localAddress = server.localAddress();
    }

    /**
     * Sets the type of service and priority of the listening socket, which sends the SYN-ACK. Netty offers IP_TOS there
     * only as a raw option.
     */
    private void markHandshakes(ChannelConfig config) {
        config.setOption(family == SocketProtocolFamily.INET6 ? IPV6_TCLASS : IP_TOS, typeOfService);
        config.setOption(SO_PRIORITY, PRIORITY_INTERACTIVE);
    }

    /** Throws if a register or bind operation failed. On the event loop, Netty completes them synchronously. */
    private static void complete(ChannelFuture operation) throws IOException {
        if (!operation.isSuccess()) {
            Throwable cause = operation.cause();
            throw cause instanceof IOException refused ? refused : new IOException(String.valueOf(cause), cause);
        }
    }

    /** Returns the system's error message without Netty's prefix. */
    private static String reason(Exception failure) {
        String text = String.valueOf(failure.getMessage());
        int end = text.lastIndexOf(": ");
        return end < 0 ? text : text.substring(end + 2);
    }

    private final class AcceptHandler extends ChannelInboundHandlerAdapter {
        private final LoopTimer resumeTimer =
                loop.newTimer(() -> server.config().setAutoRead(true));

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            SocketChannel channel = (SocketChannel) message;
            if (!accept(channel)) {
                channel.unsafe().closeForcibly();
            }
        }

        /** Pauses accepting after an error such as a lack of file descriptors, or the event loop would spin. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            rejections.log(Cause.ACCEPT_FAILED, null);
            server.config().setAutoRead(false);
            resumeTimer.start(ACCEPT_BACKOFF_NANOS);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            resumeTimer.cancel();
        }
    }

    private boolean accept(SocketChannel channel) {
        InetSocketAddress source = channel.remoteAddress();
        if (source == null) {
            return false; // The peer has already disconnected.
        }
        Cause rejection = rejection(source.getAddress());
        if (rejection != null) {
            rejections.log(rejection, source);
            return false;
        }
        try {
            SslHandler tls = security.newHandler(false);
            channel.config().setAllocator(server.alloc());
            TcpConnection connection = new TcpConnection(this, channel, source, tls, null);
            register(channel, tls, connection);
            accepted.add(connection);
            channel.closeFuture().addListener(closed -> accepted.remove(connection));
            return true;
        } catch (IOException | ChannelException e) {
            return false; // The TLS key is not set yet, or the peer has disconnected. The peer will connect again.
        }
    }

    private @Nullable Cause rejection(InetAddress source) {
        if (!acceptor.admits(source)) {
            return Cause.UNKNOWN_ADDRESS;
        }
        long pendingHandshakes = accepted.stream()
                .filter(connection -> !connection.isOpen() && connection.isFrom(source))
                .count();
        return pendingHandshakes < MAX_PENDING_HANDSHAKES ? null : Cause.TOO_MANY_HANDSHAKES;
    }

    @Override
    public InetSocketAddress localAddress() {
        return localAddress;
    }

    @Override
    public LinkConnection connect(InetSocketAddress remote, ConnectionListener listener) throws IOException {
        SslHandler tls = security.newHandler(true);
        TcpConnection connection;
        ChannelFuture attempt;
        try {
            SocketChannel channel = loop.newSocketChannel(family);
            connection = new TcpConnection(this, channel, remote, tls, listener);
            register(channel, tls, connection);
            // Bind to the link's address, by which the peer identifies this node.
            attempt = channel.connect(remote, new InetSocketAddress(localAddress.getAddress(), 0));
        } catch (ChannelException e) {
            throw new IOException(reason(e), e);
        }
        attempt.addListener(done -> {
            if (!done.isSuccess()) {
                // Deferred, so that the failure is reported only after connect() has returned.
                loop.execute(() -> connection.connectFailed(done.cause()));
            }
        });
        return connection;
    }

    private void register(SocketChannel channel, @Nullable SslHandler tls, TcpConnection connection) {
        SocketChannelConfig config = channel.config();
        try {
            config.setTcpNoDelay(true)
                    .setConnectTimeoutMillis(CONNECT_TIMEOUT_MILLIS)
                    .setWriteBufferWaterMark(new WriteBufferWaterMark(QUEUE_BYTES, QUEUE_BYTES))
                    .setRecvByteBufAllocator(
                            new AdaptiveRecvByteBufAllocator(INITIAL_READ_BYTES, INITIAL_READ_BYTES, MAX_READ_BYTES)
                                    .maxMessagesPerRead(MAX_READS_PER_WAKE_UP));
            config.setOption(ChannelOption.IP_TOS, typeOfService);
            config.setOption(SO_PRIORITY, PRIORITY_INTERACTIVE); // after IP_TOS, which overwrites the priority
            allowAbsentAddress(channel);
        } catch (ChannelException e) {
            channel.unsafe().closeForcibly();
            throw e;
        }
        if (tls != null) {
            channel.pipeline().addLast(tls);
        }
        channel.pipeline().addLast(connection);
        connections.add(connection);
        channel.closeFuture().addListener(closed -> connections.remove(connection));
        Futures.ignore(loop.netty().register(channel));
    }

    /** Sets IP_FREEBIND. NIO lacks this option, and an application that uses NIO may exclude Netty's epoll classes. */
    private static void allowAbsentAddress(Channel channel) {
        if (channel instanceof UnixChannel) {
            channel.config().setOption(EpollChannelOption.IP_FREEBIND, true);
        }
    }

    @Override
    public void useKeys(LinkKeys keys) {
        security.useKeys(keys);
        Set.copyOf(connections).forEach(TcpConnection::checkKeys);
    }

    @Override
    public void close() {
        Futures.ignore(server.close());
        Set.copyOf(accepted).stream().filter(connection -> !connection.isOpen()).forEach(TcpConnection::close);
    }

    NettyEventLoop loop() {
        return loop;
    }

    ConnectionSecurity security() {
        return security;
    }

    Acceptor acceptor() {
        return acceptor;
    }

    RejectionLog rejections() {
        return rejections;
    }
}
