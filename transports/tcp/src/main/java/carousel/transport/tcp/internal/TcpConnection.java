package carousel.transport.tcp.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.loop.LoopTimer;
import carousel.api.transport.LinkKeys;
import carousel.common.log.Futures;
import carousel.transport.tcp.internal.RejectionLog.Cause;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A connection on a TCP socket. Both ends first send a greeting, inside TLS if that is used. The connection is closed
 * if the peer's greeting does not arrive within {@link #HANDSHAKE_TIMEOUT_NANOS}.
 */
final class TcpConnection extends ChannelInboundHandlerAdapter implements LinkConnection {
    static final long HANDSHAKE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * This many bytes are flushed immediately. TLS encrypts during the flush, and the sender must notice that cost while
     * it sends, so that it can stop early (protocol rule F-3).
     */
    private static final int FLUSH_BYTES = 32 << 10;

    private static final Logger LOG = SubsystemLog.of("KNET");

    private final NettySockets owner;
    private final SocketChannel channel;
    private final InetSocketAddress peer;
    private final @Nullable SslHandler tls;

    /** The keys that this end uses and accepts in the handshake. */
    private final LinkKeys handshakeKeys;

    private final LoopTimer deadline;
    private final ByteBuf greeting = Unpooled.buffer(StreamFormat.GREETING_BYTES, StreamFormat.GREETING_BYTES);
    private final PacketReader reader = new PacketReader(this::deliver);
    private final Runnable flush = this::flush;

    /** Null for an incoming connection until its greeting has identified the peer. */
    private @Nullable ConnectionListener listener;

    private boolean isOpen;
    private boolean isOutdated;
    private boolean isClosed;
    private boolean isFlushScheduled;
    private boolean isSending;
    private int unflushedBytes;

    TcpConnection(
            NettySockets owner,
            SocketChannel channel,
            InetSocketAddress peer,
            @Nullable SslHandler tls,
            @Nullable ConnectionListener listener) {
        this.owner = owner;
        this.channel = channel;
        this.peer = peer;
        this.tls = tls;
        handshakeKeys = owner.security().keys();
        this.listener = listener;
        deadline = owner.loop().newTimer(this::deadlinePassed);
    }

    /** Returns whether the peer's greeting has arrived. */
    boolean isOpen() {
        return isOpen;
    }

    boolean isFrom(InetAddress source) {
        return peer.getAddress().equals(source);
    }

    // ---- Handshake

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        deadline.start(HANDSHAKE_TIMEOUT_NANOS);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (tls == null) {
            sendGreeting();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                sendGreeting();
            } else {
                failed(handshake.cause());
            }
        }
    }

    private void sendGreeting() {
        ByteBuf ours =
                StreamFormat.greeting(channel.alloc(), owner.localAddress().getPort());
        Futures.ignore(channel.writeAndFlush(ours, channel.voidPromise()));
    }

    private void readGreeting(ByteBuf in) {
        in.readBytes(greeting, Math.min(in.readableBytes(), greeting.writableBytes()));
        if (greeting.isWritable()) {
            return;
        }
        if (!isPeerTrusted()) {
            retire(); // a key change during the handshake invalidated the peer's key
            return;
        }
        int port = StreamFormat.port(greeting);
        if (port == 0) {
            reject(StreamFormat.isTls(greeting) ? Cause.ONLY_PEER_HAS_TLS : Cause.INVALID_GREETING);
            return;
        }
        ConnectionListener current = listener;
        if (current == null) {
            current = owner.acceptor().accepted(this, new InetSocketAddress(peer.getAddress(), port));
            listener = current;
        }
        if (current == null) {
            reject(Cause.UNKNOWN_PORT);
            return;
        }
        deadline.cancel();
        isOpen = true;
        current.opened();
    }

    /** Reports that the TCP connection could not be established. */
    void connectFailed(Throwable cause) {
        String reason = String.valueOf(cause.getMessage());
        closeAndNotify(reason, reason.contains("Connection refused"));
    }

    private void reject(Cause cause) {
        if (!isClosed) {
            owner.rejections().log(cause, peer);
            closeAndNotify(cause.description(), false);
        }
    }

    // ---- Key changes

    /**
     * Closes the connection if either end uses a cluster key that is no longer valid. A pending handshake is aborted
     * immediately, also if it would reject a key that is now accepted. An open connection stays until its replacement
     * is open or the handshake timeout has passed, so that a key change does not interrupt the ring.
     */
    void checkKeys() {
        if (isClosed) {
            return;
        }
        if (isOutdated) {
            deadline.start(HANDSHAKE_TIMEOUT_NANOS); // This change may have aborted the handshake of the replacement.
            return;
        }
        LinkKeys keys = owner.security().keys();
        if (handshakeKeys.own().equals(keys.own())
                && (isOpen ? isPeerTrusted() : handshakeKeys.accepted().containsAll(keys.accepted()))) {
            return;
        }
        ConnectionListener current = listener;
        if (isOpen && current != null) {
            isOutdated = true;
            deadline.start(HANDSHAKE_TIMEOUT_NANOS);
            current.outdated();
        } else {
            retire();
        }
    }

    @Override
    public void closeIfOutdated() {
        if (isOutdated) {
            retire();
        }
    }

    private void deadlinePassed() {
        if (isOutdated) {
            retire();
        } else {
            reject(Cause.HANDSHAKE_TIMEOUT);
        }
    }

    private boolean isPeerTrusted() {
        return tls == null || owner.security().trustsPeer(tls);
    }

    private void retire() {
        if (isClosed) {
            return;
        }
        if (isOpen) {
            close();
        } else {
            abort();
        }
        ConnectionListener current = listener;
        if (current != null) {
            current.ended("the cluster key has changed", false);
        }
    }

    // ---- Packets

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            if (!isOpen && !isClosed) {
                readGreeting(in);
            }
            if (isOpen && !isClosed) {
                reader.read(in);
            }
        } finally {
            in.release();
        }
    }

    private void deliver(ByteBuffer packet) {
        ConnectionListener current = listener;
        if (isClosed || current == null) {
            return;
        }
        try {
            current.received(packet);
        } catch (RuntimeException e) {
            LOG.error("transport: Dropped a packet from {}, because processing it failed unexpectedly.", peer, e);
        }
    }

    @Override
    public int send(ByteBuffer packets, int packetSizeBytes) {
        int bytes = packets.remaining();
        int count = (bytes + packetSizeBytes - 1) / packetSizeBytes;
        if (isClosed || !channel.isWritable()) {
            return count;
        }
        ByteBuf out = channel.alloc().directBuffer(bytes + count * StreamFormat.LENGTH_BYTES);
        ByteBuffer packet = packets.duplicate();
        int end = packets.limit();
        while (packet.position() < end) {
            packet.limit(Math.min(end, packet.position() + packetSizeBytes));
            out.writeShort(packet.remaining()).writeBytes(packet);
        }
        unflushedBytes += out.readableBytes();
        Futures.ignore(channel.write(out, channel.voidPromise()));
        if (unflushedBytes >= FLUSH_BYTES) {
            flushWhileSending();
        } else if (!isFlushScheduled) {
            isFlushScheduled = true;
            channel.eventLoop().execute(flush); // Flush once for all packets of this loop iteration.
        }
        return 0;
    }

    private void flush() {
        isFlushScheduled = false;
        unflushedBytes = 0;
        channel.flush();
    }

    private void flushWhileSending() {
        unflushedBytes = 0;
        isSending = true;
        try {
            channel.flush();
        } finally {
            isSending = false;
        }
    }

    // ---- Closing

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closeAndNotify("the peer closed the connection", false);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof OutOfMemoryError) { // The event loop decides whether the node can continue.
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), cause);
        }
        if (isSending) {
            channel.eventLoop().execute(() -> failed(cause)); // The listener must not be called from within send.
        } else {
            failed(cause);
        }
    }

    private void failed(Throwable failure) {
        if (isClosed) {
            return;
        }
        Throwable cause = failure;
        while (cause.getCause() != null && !(cause instanceof SSLException)) {
            cause = cause.getCause();
        }
        // A reset during the handshake is a plain SSLException in Netty; only its subclasses mean a TLS mismatch.
        if (isOpen || !(cause instanceof SSLHandshakeException || cause instanceof NotSslRecordException)) {
            closeAndNotify(String.valueOf(cause.getMessage()), false);
        } else if (cause instanceof NotSslRecordException) {
            reject(Cause.ONLY_THIS_END_HAS_TLS);
        } else {
            LOG.debug("transport: The TLS handshake with {} failed", peer, cause);
            owner.acceptor().authenticationFailed(peer);
            if (listener != null) {
                listener.keyRejected();
            }
            reject(Cause.WRONG_KEY);
        }
    }

    private void closeAndNotify(String reason, boolean isRefused) {
        if (isClosed) {
            return;
        }
        close();
        ConnectionListener current = listener;
        if (current != null) {
            current.ended(reason, isRefused);
        }
    }

    @Override
    public void close() {
        if (tls != null && !tls.handshakeFuture().isDone()) {
            abort(); // Skip the TLS close alert: during the handshake, the peer would take it for a wrong key.
        } else if (!isClosed) {
            isClosed = true;
            deadline.cancel();
            channel.flush();
            Futures.ignore(channel.close());
        }
    }

    @Override
    public void abort() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        deadline.cancel();
        try {
            channel.config().setSoLinger(0);
        } catch (ChannelException e) {
            LOG.debug("transport: The connection to {} is already closed", peer, e);
        }
        channel.unsafe().close(channel.unsafe().voidPromise());
    }
}
