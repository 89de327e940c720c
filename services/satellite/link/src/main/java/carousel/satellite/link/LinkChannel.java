package carousel.satellite.link;

import carousel.api.internal.totem.Totem;
import carousel.common.log.Futures;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * One end of a connection between a satellite and its parent. Sends and receives frames and keepalives, and records why
 * the connection closed. Use only on the channel's thread.
 */
@ChannelHandler.Sharable // only because a Switchover moves it to another pipeline
public final class LinkChannel extends ChannelInboundHandlerAdapter {
    /** Receives the connection's events, on the channel's thread. */
    public interface Listener {
        /** Signals that the peer has authenticated. */
        void authenticated(LinkChannel channel);

        /** Handles a frame. A ring message in it is valid only during the call. */
        void received(LinkChannel channel, Frame frame);

        /** Sends a keepalive, because nothing has been sent for a while. */
        default void keepaliveDue(LinkChannel channel) {
            channel.send(new Frame.Ping());
        }

        /** Signals that the peer has sent a keepalive. */
        default void keepaliveReceived(LinkChannel channel) {
            // only a satellite responds
        }

        /** Signals that {@link LinkChannel#isWritable} has become true again, or that a full socket has drained. */
        default void writable(LinkChannel channel) {
            // only senders that pause need this
        }

        /** Signals that a {@link Switchover} has given the connection a new socket. */
        default void switched(LinkChannel channel) {}

        /** Signals, exactly once, that the connection has closed. The reason is a clause for log messages. */
        void closed(LinkChannel channel, String reason);
    }

    /** The capacity of a TLS record: 16 KiB, less the JDK's padding. Larger writes are no more efficient. */
    public static final int RECORD_BYTES = (16 << 10) - 32;

    /** The maximum frame size: the ring's longest message plus the frame's fields. */
    private static final int MAX_FRAME_BYTES = Totem.MAX_MESSAGE_BYTES + 1024;

    /** A keepalive is sent after this time without any other frame. */
    private static final long PING_INTERVAL_MILLIS = 1000;

    /** The connection is closed after this time without input, unless {@link #setIdleTimeout} sets a longer one. */
    public static final long IDLE_TIMEOUT_MILLIS = 5000;

    /** Datagrams are dropped while more than this is queued for the peer. */
    private static final int MAX_DATAGRAM_BACKLOG_BYTES = 512 << 10;

    /**
     * The keepalive interval of a standby connection, which a node keeps open so that it can take over as the
     * satellite's parent.
     */
    private static final long STANDBY_PING_INTERVAL_MILLIS = 15_000;

    /** A standby connection is closed at its first missing keepalive, because it is the evidence for "may stop". */
    private static final long STANDBY_IDLE_TIMEOUT_MILLIS = STANDBY_PING_INTERVAL_MILLIS + IDLE_TIMEOUT_MILLIS;

    private final Listener listener;
    private final InstantSource clock;
    private Channel channel;

    /** Why the connection closes; null while it is in use. */
    private @Nullable String reason;

    private boolean hasAuthenticationFailed;
    private @Nullable PeerSession session;
    private @Nullable Switchover switchover;

    private FrameQueue queued = new FrameQueue();
    /** The frames that wait for {@link #release} or the new socket of a {@link Switchover}, or null if none do. */
    private @Nullable FrameQueue held;

    /** Whether the socket has not accepted all of the last record that {@link #flush} wrote. */
    private boolean isSocketFull;

    /** Whether the peer may have received only part of a frame. It would take further bytes for the rest of it. */
    private boolean isTruncated;

    private final KeepaliveTimer keepalive;
    private boolean isStandingBy;
    private long idleTimeoutMillis = IDLE_TIMEOUT_MILLIS;
    private IdleStateHandler idleHandler = idleHandler(IDLE_TIMEOUT_MILLIS);
    /** Whether reading was paused recently, in which case a lack of input is not the peer's fault. */
    private boolean wasReadingPaused;

    private LinkChannel(Channel channel, Listener listener, InstantSource clock) {
        this.clock = clock;
        this.channel = channel;
        this.listener = listener;
        keepalive = new KeepaliveTimer(channel.eventLoop(), this::keepaliveDue);
    }

    /**
     * Sets up a newly connected channel.
     *
     * @param security encrypts the connection and authenticates the peer; see {@link LinkSecurity#newHandler}
     * @param backlogBytes the queued bytes above which {@link #isWritable} returns false
     */
    public static LinkChannel of(Channel channel, ChannelHandler security, int backlogBytes, Listener listener) {
        return of(channel, security, backlogBytes, listener, InstantSource.system());
    }

    static LinkChannel of(
            Channel channel, ChannelHandler security, int backlogBytes, Listener listener, InstantSource clock) {
        LinkChannel link = new LinkChannel(channel, listener, clock);
        channel.config()
                .setOption(
                        ChannelOption.WRITE_BUFFER_WATER_MARK,
                        new WriteBufferWaterMark(backlogBytes / 2, backlogBytes));
        ChannelPipeline pipeline = channel.pipeline();
        pipeline.addLast(link.idleHandler); // before TLS, because a slow link can need long for a whole record
        pipeline.addLast(security);
        pipeline.addLast(new LengthFieldBasedFrameDecoder(
                MAX_FRAME_BYTES, 0, FrameCodec.LENGTH_BYTES, 0, FrameCodec.LENGTH_BYTES));
        pipeline.addLast(link);
        if (channel.isOpen()) {
            link.keepalive.start(PING_INTERVAL_MILLIS);
        }
        return link;
    }

    private static IdleStateHandler idleHandler(long timeoutMillis) {
        return new IdleStateHandler(timeoutMillis, 0, 0, TimeUnit.MILLISECONDS);
    }

    /** Switches between the keepalive intervals of a standby connection and those of an active one. */
    public void setStandingBy(boolean standingBy) {
        isStandingBy = standingBy;
        restartTimers();
    }

    /** Sets the idle timeout of the active connection, to at least {@link #IDLE_TIMEOUT_MILLIS}. */
    public void setIdleTimeout(long millis) {
        idleTimeoutMillis = Math.max(IDLE_TIMEOUT_MILLIS, millis);
        restartTimers();
    }

    /** Returns the idle timeout of the active connection. */
    public long idleTimeoutMillis() {
        return idleTimeoutMillis;
    }

    private void restartTimers() {
        if (channel.isOpen()) {
            IdleStateHandler next = idleHandler(isStandingBy ? STANDBY_IDLE_TIMEOUT_MILLIS : idleTimeoutMillis);
            channel.pipeline().replace(idleHandler, null, next);
            idleHandler = next;
            keepalive.start(isStandingBy ? STANDBY_PING_INTERVAL_MILLIS : PING_INTERVAL_MILLIS);
        }
    }

    /** Returns the peer's address and port, for messages. */
    public String address() {
        return String.valueOf(channel.remoteAddress());
    }

    /** Returns the peer's IP address, or null if it is not known. */
    public @Nullable InetAddress host() {
        return channel.remoteAddress() instanceof InetSocketAddress address ? address.getAddress() : null;
    }

    /** Returns whether the connection closed because a key or certificate was rejected or had expired. */
    public boolean hasAuthenticationFailed() {
        return hasAuthenticationFailed;
    }

    /** Returns the peer's certificate that expires first, or null if it has not authenticated with one. */
    public @Nullable CertificateExpiry peerExpiry() {
        return session == null ? null : session.peerExpiry();
    }

    /** Returns the join secret or authority with which the peer has authenticated, or null until then. */
    public @Nullable TrustAnchor peerAnchor() {
        return session == null ? null : session.authentication().peer();
    }

    TrustedPeers.@Nullable Authentication authentication() {
        return session == null ? null : session.authentication();
    }

    /** Returns whether a peer accepts an encoded frame of this length. */
    public static boolean fits(ByteBuf frame) {
        return frame.readableBytes() <= MAX_FRAME_BYTES;
    }

    /** Returns false once the socket is closed. The listener is notified a little later. */
    public boolean isOpen() {
        return channel.isOpen();
    }

    /** Returns whether the data queued for the peer is below the limit. */
    public boolean isWritable() {
        return channel.isWritable() && queuedBytes() < channel.bytesBeforeUnwritable();
    }

    /** Returns the size of the frames that wait for {@link #flush}. */
    public long queuedBytes() {
        return queued.bytes() + (held == null ? 0 : held.bytes());
    }

    /** Returns the number of buffers that wait for {@link #flush}. */
    public int queuedBuffers() {
        return queued.buffers() + (held == null ? 0 : held.buffers());
    }

    /** Returns whether frames are queued and the socket can take more. */
    public boolean canFlush() {
        return !queued.isEmpty() && !isSocketFull;
    }

    /** Returns whether the socket has taken all frames. */
    public boolean isDrained() {
        return queuedBytes() == 0 && !isSocketFull;
    }

    /** Returns why frames are queued. It needs a system call. */
    public Bottleneck bottleneck() {
        return isSocketFull ? Bottleneck.ofFullSocket(channel) : Bottleneck.SENDER;
    }

    /** Sends a frame immediately, unless more than a TLS record is queued before it. */
    public void send(Frame frame) {
        ByteBuf bytes = FrameCodec.encode(channel.alloc(), frame);
        if (queued.isEmpty() && !isTruncated && (held == null || frame instanceof Frame.Ping)) {
            keepalive.sent();
            Futures.ignore(channel.writeAndFlush(bytes));
        } else {
            write(bytes);
            bytes.release();
            flush(1);
        }
    }

    /** Sends a datagram like {@link #send}. Drops it if the peer has fallen behind, to leave capacity for other frames. */
    public void sendDatagram(ByteBuffer datagram) {
        if (hasCapacityForDatagrams()) {
            send(new Frame.Datagram(datagram));
        }
    }

    /** Returns false if the peer has fallen so far behind that datagrams are to be dropped. */
    public boolean hasCapacityForDatagrams() {
        long backlogBytes =
                queuedBytes() + channel.config().getWriteBufferHighWaterMark() - channel.bytesBeforeUnwritable();
        return reason == null && channel.isWritable() && backlogBytes <= MAX_DATAGRAM_BACKLOG_BYTES;
    }

    /** Queues encoded frames until {@link #flush}. Retains the buffer, whose content and indexes must no longer change. */
    public void write(ByteBuf frames) {
        if (channel.isOpen() && !isTruncated) {
            (held == null ? queued : held).add(frames);
        }
    }

    /** Keeps all later frames except keepalives until {@link #release}. */
    public void hold() {
        held = new FrameQueue();
    }

    /** Queues the frames that {@link #hold} has kept until {@link #flush}. */
    public void release() {
        if (held != null) {
            queued.takeAll(held);
            held = null;
        }
    }

    /** Frees the queued frames. The connection sends nothing more, and must be closed. */
    public void discardQueued() {
        isTruncated |= queuedBytes() > 0;
        queued.clear();
        if (held != null) {
            held.clear();
        }
    }

    /**
     * Sends at most this many TLS records of the queued frames. Stops when the socket is full, because an encrypted
     * backlog would need separate memory for each connection. {@link Listener#writable} then signals when to continue.
     */
    public void flush(int maxRecords) {
        for (int records = 0; records < maxRecords && canFlush(); records++) {
            keepalive.sent();
            ChannelFuture written = channel.writeAndFlush(queued.take(channel.alloc(), RECORD_BYTES));
            if (!written.isDone()) {
                isSocketFull = true;
                Futures.ignore(written.addListener(_ -> {
                    isSocketFull = false;
                    listener.writable(this);
                }));
            }
        }
    }

    /** Sends an error message to the peer, and closes the connection. A peer with a backlog receives no message. */
    public void reject(String message) {
        recordReason(PeerText.printable(message));
        flush(1);
        if (queued.isEmpty() && !isTruncated) {
            Futures.ignore(channel.writeAndFlush(FrameCodec.encode(channel.alloc(), new Frame.Rejection(message)))
                    .addListener(ChannelFutureListener.CLOSE));
        } else {
            close(message);
        }
    }

    /** Closes the connection. The listener receives the message as the reason, unless there is an earlier one. */
    public void close(String message) {
        recordReason(message);
        flush(1);
        discardQueued();
        // TLS would wait to send its closing message through a full socket, and then log a warning.
        ChannelHandlerContext tls = isSocketFull ? channel.pipeline().context(SslHandler.class) : null;
        Futures.ignore(tls == null ? channel.close() : tls.close());
    }

    /** Sends the next keepalive now, unless a frame was sent recently. */
    public void advanceKeepalive() {
        keepalive.advance();
    }

    /** Pauses or resumes reading. */
    public void setReading(boolean reading) {
        wasReadingPaused |= !reading;
        channel.config().setAutoRead(reading);
    }

    private void recordReason(String message) {
        if (reason == null) {
            reason = message;
        }
    }

    // ---- for Switchover

    @Nullable
    Switchover switchover() {
        return switchover;
    }

    void setSwitchover(@Nullable Switchover newSwitchover) {
        switchover = newSwitchover;
    }

    /** Ends the frames on the current socket, except for keepalives. */
    void holdOutput() {
        send(new Frame.Switch());
        hold();
    }

    /** Exchanges the sockets of two connections, and continues with the held frames. */
    void swapSockets(LinkChannel other) {
        Channel oldChannel = channel;
        IdleStateHandler oldIdleHandler = idleHandler;
        PeerSession oldSession = session;
        oldChannel.pipeline().remove(this);
        other.channel.pipeline().replace(other, null, this);
        oldChannel.pipeline().addLast(other);
        other.channel.config().setAutoRead(oldChannel.config().isAutoRead());
        oldChannel.config().setAutoRead(true);
        useSocket(other.channel, other.idleHandler, other.session);
        other.useSocket(oldChannel, oldIdleHandler, oldSession);
        listener.switched(this);
        listener.writable(this);
    }

    private void useSocket(Channel newChannel, IdleStateHandler newIdleHandler, @Nullable PeerSession newSession) {
        channel = newChannel;
        idleHandler = newIdleHandler;
        session = newSession;
        isSocketFull = false;
        queued.clear();
        queued = held == null ? queued : held;
        held = null;
        restartTimers();
        watchExpiry();
    }

    // ---- from Netty

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        wasReadingPaused = !channel.config().isAutoRead();
        try {
            if (reason != null) {
                return; // a peer that has been rejected must not be served while the connection closes
            }
            Frame frame = FrameCodec.decode(bytes);
            if (frame instanceof Frame.Rejection rejection) {
                close(PeerText.printable(rejection.reason()));
            } else if (frame instanceof Frame.Ping) {
                listener.keepaliveReceived(this);
            } else if (frame instanceof Frame.Switch && switchover != null) {
                switchover.received(this);
            } else {
                listener.received(this, frame);
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            close("it sent a malformed frame: " + e.getMessage());
        } finally {
            bytes.release();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            listener.writable(this);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                handshakeFinished();
            } else {
                fail(handshake.cause());
            }
        } else if (event instanceof IdleStateEvent) {
            if (wasReadingPaused) {
                wasReadingPaused = !channel.config().isAutoRead();
            } else {
                close("it sent nothing for " + idleHandler.getReaderIdleTimeInMillis() + " ms");
            }
        }
    }

    private void keepaliveDue() {
        if (reason != null) {
            Futures.ignore(channel.close()); // the peer has not read the rejection frame, so stop waiting
        } else if (held != null) {
            if (queued.isEmpty()) {
                send(new Frame.Ping());
            }
        } else {
            listener.keepaliveDue(this);
        }
    }

    private void handshakeFinished() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            session = tls == null ? null : new PeerSession(tls.engine().getSession());
        } catch (SSLPeerUnverifiedException e) {
            fail(e);
        }
        watchExpiry();
        if (reason == null) {
            listener.authenticated(this);
        }
    }

    private void watchExpiry() {
        if (session != null && reason == null) {
            session.stopWatching();
            session.watchExpiry(channel.eventLoop(), clock, message -> {
                hasAuthenticationFailed |= reason == null;
                close(message);
            });
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(cause);
    }

    private void fail(Throwable cause) {
        LinkFailure failure = LinkFailure.of(cause);
        hasAuthenticationFailed |= reason == null && failure.isAuthentication();
        close(failure.reason());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        recordReason("the connection was closed");
        if (session != null) {
            session.stopWatching();
        }
        keepalive.stop();
        discardQueued();
        if (switchover != null) {
            switchover.abandon();
        }
        listener.closed(this, String.valueOf(reason));
    }
}
