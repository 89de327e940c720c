package carousel.ipc.internal.server;

import carousel.api.ipc.IpcService;
import carousel.common.log.Futures;
import carousel.ipc.internal.server.ServiceAddresses.Listening;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.PeerCredentials;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening socket of one service and its client connections. Use it on the event loop only. */
final class ServiceSocket {
    private static final Logger LOG = LoggerFactory.getLogger("QB");
    /** The listen backlog. It is larger than Corosync's 128, because clients get TRY_AGAIN when the backlog is full. */
    private static final int BACKLOG = 1024;

    private static final int READ_BYTES = 4096;

    private static final int ENOENT = 2;
    private static final int EAGAIN = 11;
    private static final int ENOMEM = 12;
    private static final int EACCES = 13;

    /** The largest message size that a client may request. Corosync's libraries request 1 MiB. */
    private static final int MAX_MESSAGE_BYTES = 64 << 20;

    // Any local user can connect. A client sends its request immediately, so these limits affect only abandoned
    // sockets.
    static final int MAX_SILENT_CLIENTS = 256;
    static final long SETUP_TIMEOUT_SECONDS = 10;

    private final IpcService service;
    private final IpcServer server;
    private final Set<Channel> accepted = new HashSet<>();

    /** The sockets whose setup request is incomplete, oldest first, with their timeouts. */
    private final Map<Channel, Future<?>> silent = new LinkedHashMap<>();

    private final Set<ClientConnection> connections = new HashSet<>();
    private final Map<Channel, Listening> listeners = new HashMap<>();
    private boolean closed;

    ServiceSocket(IpcService service, IpcServer server) {
        this.service = service;
        this.server = server;
    }

    /**
     * Starts listening.
     *
     * @throws IOException if the name is in use or the socket cannot be registered with the event loop; nothing stays
     *     open
     */
    void open() throws IOException {
        Deque<Listening> endpoints = new ArrayDeque<>(server.addresses().listen(service.name(), BACKLOG));
        try {
            while (!endpoints.isEmpty()) {
                Listening endpoint = endpoints.remove();
                listeners.put(listen(endpoint), endpoint);
            }
        } catch (IOException | RuntimeException e) {
            endpoints.forEach(server.addresses()::close);
            withdraw();
            throw e;
        }
        LOG.info("server name: {}", service.name());
    }

    private Channel listen(Listening endpoint) throws IOException {
        EpollServerDomainSocketChannel channel;
        try {
            channel = new EpollServerDomainSocketChannel(endpoint.descriptor(), true);
        } catch (RuntimeException e) {
            server.addresses().close(endpoint);
            throw e;
        }
        ChannelFuture registered = new ServerBootstrap()
                .group(server.loop().netty())
                .channelFactory(() -> channel)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(READ_BYTES))
                .childHandler(new ChannelInitializer<EpollDomainSocketChannel>() {
                    @Override
                    protected void initChannel(EpollDomainSocketChannel accepting) {
                        accepting.pipeline().addLast(new Client(accepting));
                    }
                })
                .register();
        Throwable problem = registered.cause();
        if (problem != null) {
            channel.unsafe().closeForcibly();
            endpoint.withdraw();
            throw new IOException(
                    "the socket cannot be registered with the event loop: " + problem.getMessage(), problem);
        }
        return channel;
    }

    private void withdraw() {
        listeners.forEach((channel, endpoint) -> {
            Futures.ignore(channel.close());
            endpoint.withdraw();
        });
        listeners.clear();
    }

    boolean isOpen() {
        return !listeners.isEmpty();
    }

    int serviceId() {
        return service.id();
    }

    String name() {
        return service.name();
    }

    void close() {
        closed = true;
        if (isOpen()) {
            LOG.info("withdrawing server sockets");
            withdraw();
        }
        List.copyOf(connections).forEach(ClientConnection::close);
        for (Channel channel : List.copyOf(accepted)) {
            Futures.ignore(channel.close());
        }
    }

    private void awaitRequest(Channel channel) {
        if (silent.size() >= MAX_SILENT_CLIENTS) {
            abandon(silent.keySet().iterator().next());
        }
        silent.put(
                channel, channel.eventLoop().schedule(() -> abandon(channel), SETUP_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    private void abandon(Channel channel) {
        LOG.debug("Closing the socket of a client of {}, which has sent no request", service.name());
        stopAwaiting(channel);
        Futures.ignore(channel.close());
    }

    private void stopAwaiting(Channel channel) {
        Future<?> timeout = silent.remove(channel);
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    private void connectionClosed(ClientConnection connection) {
        if (connections.remove(connection)) {
            server.disconnected(connection);
        }
    }

    /** Handles one client's setup socket. */
    private final class Client extends ChannelInboundHandlerAdapter {
        private final EpollDomainSocketChannel channel;
        private final ByteBuffer request =
                ByteBuffer.allocate(SetupMessages.REQUEST_BYTES).order(ByteOrder.nativeOrder());
        private @Nullable ClientConnection connection;

        Client(EpollDomainSocketChannel channel) {
            this.channel = channel;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (closed) {
                Futures.ignore(channel.close());
            } else {
                accepted.add(channel);
                awaitRequest(channel);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            try {
                if (request.hasRemaining()) {
                    request.limit(Math.min(request.capacity(), request.position() + bytes.readableBytes()));
                    bytes.readBytes(request);
                    request.limit(request.capacity());
                    if (!request.hasRemaining()) {
                        stopAwaiting(channel);
                        setupRequestReceived();
                    }
                }
            } finally {
                bytes.release();
            }
        }

        /** After the setup, any bytes on this socket only signal that requests are pending. */
        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            ClientConnection served = connection;
            if (served != null) {
                served.requestsAvailable();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            accepted.remove(channel);
            stopAwaiting(channel);
            ClientConnection served = connection;
            if (served != null) {
                server.loop().execute(served::hungUp); // Deferred, so that pending requests are read first.
            }
        }

        @Override
        @SuppressWarnings("MissingSuperCall") // this is the last handler
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("The socket of a client of {} failed: {}", service.name(), cause.toString());
            Futures.ignore(channel.close());
        }

        private void setupRequestReceived() {
            String error = SetupMessages.validate(request);
            if (error != null) {
                LOG.debug("Rejected a client of {}: {}", service.name(), error);
                Futures.ignore(channel.close());
                return;
            }
            PeerCredentials peer;
            try {
                peer = channel.peerCredentials();
            } catch (IOException e) {
                LOG.debug("A client of {} has disconnected: {}", service.name(), e.toString());
                Futures.ignore(channel.close());
                return;
            }
            int groupId = peer.gids().length == 0 ? -1 : peer.gids()[0];
            server.admission()
                    .decide(peer.uid(), groupId, decision -> decided(decision, peer.pid(), peer.uid(), groupId));
        }

        private void decided(Admission.Decision decision, int processId, int userId, int groupId) {
            if (closed || !channel.isActive()) {
                return;
            }
            switch (decision) {
                case NOT_READY -> reject(EAGAIN);
                case DENIED -> {
                    server.logDenied(userId, groupId);
                    reject(EACCES);
                }
                case WELCOME -> {
                    int requestedBytes = SetupMessages.maxMessageBytes(request);
                    if (requestedBytes > MAX_MESSAGE_BYTES || requestedBytes < 0) {
                        LOG.warn(
                                "Rejected process {}: it requested a maximum message size of {} bytes for {}, but the limit is {}.",
                                processId,
                                Integer.toUnsignedString(requestedBytes),
                                service.name(),
                                MAX_MESSAGE_BYTES);
                        reject(ENOMEM);
                    } else if (!server.connectionLimit().admits(processId)) {
                        reject(ENOMEM);
                    } else {
                        accept(new ClientIdentity(
                                processId, userId, groupId, Math.max(requestedBytes, SetupMessages.RESPONSE_BYTES)));
                    }
                }
            }
        }

        private void reject(int errno) {
            Futures.ignore(channel.writeAndFlush(Unpooled.wrappedBuffer(SetupMessages.refusal(errno)))
                    .addListener(ChannelFutureListener.CLOSE));
        }

        private void accept(ClientIdentity identity) {
            ClientChannels channels;
            try {
                channels = server.openChannels(
                        service.name(), identity, channel.fd().intValue(), new ClientChannels.Listener() {
                            @Override
                            public void requestsAvailable() {
                                ClientConnection served = connection;
                                if (served != null) {
                                    served.requestsAvailable();
                                }
                            }

                            @Override
                            public void broken(String reason) {
                                ClientConnection served = connection;
                                if (served != null) {
                                    served.broken(reason);
                                }
                            }
                        });
            } catch (IOException e) {
                LOG.error(
                        "Process {} cannot be connected to {}: {}",
                        identity.processId(),
                        service.name(),
                        e.getMessage());
                reject(IpcServer.errno(e, ENOENT));
                return;
            }
            ClientConnection created =
                    server.connection(service, identity, channels, channel, ServiceSocket.this::connectionClosed);
            connection = created;
            connections.add(created);
            Futures.ignore(channel.writeAndFlush(
                    Unpooled.wrappedBuffer(SetupMessages.welcome(channels.names(), identity.maxMessageBytes()))));
            server.connected(created); // First, because the session may fail and close the connection.
            created.begin();
        }
    }
}
