package carousel.transport.sctp.internal;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The link to one peer. This node opens an association and sends on it; the peer sends on an association that the peer
 * opens. A lost association is replaced until the link is closed. It is always a new association, because the kernel's
 * retry interval for an old one grows to minutes.
 */
final class SctpLink implements TransportLink {
    /** The longest message that libknet reassembles. */
    static final int MAX_PACKET_BYTES = 65_562;

    static final long CONNECT_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    /** Minimum time between the starts of two connection attempts. */
    static final long RETRY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A new association is replaced if nothing arrives from the peer for this long, even if the kernel still considers
     * it connected. A live peer would have answered knet's heartbeats.
     */
    static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private enum State {
        BACKOFF,
        CONNECTING,
        CONNECTED,
        CLOSED
    }

    private final Sctp sctp;
    private final EventLoop loop;
    private final TransportListener listener;
    private final InetSocketAddress remoteAddress;
    private final Consumer<SctpLink> whenClosed;
    private final LoopTimer timer;
    private State state = State.BACKOFF;
    private @Nullable Association association;
    private long attemptNanos;

    /** Whether a packet has arrived from the peer since the current association was opened. */
    private boolean hasReceived;

    private long lostPackets;

    SctpLink(
            Sctp sctp,
            EventLoop loop,
            TransportListener listener,
            InetSocketAddress remoteAddress,
            Consumer<SctpLink> whenClosed) {
        this.sctp = sctp;
        this.loop = loop;
        this.listener = listener;
        this.remoteAddress = remoteAddress;
        this.whenClosed = whenClosed;
        timer = loop.newTimer(this::restartAssociation);
    }

    void connect() {
        state = State.CONNECTING;
        attemptNanos = loop.nanoTime();
        hasReceived = false;
        timer.start(CONNECT_TIMEOUT_NANOS);
        Attempt attempt = new Attempt();
        try {
            association = attempt.association = sctp.connect(remoteAddress, attempt);
        } catch (IOException e) {
            scheduleRetry();
        }
    }

    /** Handles the events of one association. Events from earlier associations are ignored. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    private final class Attempt implements AssociationListener {
        private @Nullable Association association;

        private boolean isCurrent() {
            return association != null && association == SctpLink.this.association;
        }

        @Override
        public void connected() {
            if (isCurrent()) {
                state = State.CONNECTED;
                timer.cancel();
            }
        }

        @Override
        public void received(ByteBuffer packet) {
            if (isCurrent()) {
                packetReceived();
                listener.received(packet, remoteAddress);
            }
        }

        @Override
        public void ended(String reason, boolean isRefused) {
            if (isCurrent()) {
                lost(reason, isRefused);
            }
        }
    }

    private void lost(String reason, boolean isRefused) {
        association = null;
        boolean wasConnected = state == State.CONNECTED;
        if (wasConnected && loop.nanoTime() - attemptNanos >= RETRY_INTERVAL_NANOS) {
            connect();
        } else {
            scheduleRetry();
        }
        if (isRefused) {
            listener.portClosed(this, reason);
        } else if (wasConnected) {
            listener.unreachable(this, reason);
        }
    }

    private void scheduleRetry() {
        state = State.BACKOFF;
        timer.start(Math.max(0, attemptNanos + RETRY_INTERVAL_NANOS - loop.nanoTime()));
    }

    private void restartAssociation() {
        abort();
        connect();
    }

    private void abort() {
        Association old = association;
        association = null;
        if (old != null) {
            old.abort();
        }
    }

    /** Records that a packet arrived from the peer on any association. */
    void packetReceived() {
        if (!hasReceived) {
            hasReceived = true;
            if (state == State.CONNECTED) {
                timer.cancel();
            }
        }
    }

    @Override
    public void reconnect() {
        if (state == State.CONNECTED) {
            restartAssociation();
        }
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return remoteAddress;
    }

    @Override
    public boolean isConnected() {
        return state == State.CONNECTED;
    }

    @Override
    public void send(ByteBuffer packets, int packetSizeBytes) {
        if (packetSizeBytes < 1) {
            throw new IllegalArgumentException("The packet size is " + packetSizeBytes + ", expected 1 or more.");
        }
        Association current = association;
        if (current == null || state != State.CONNECTED) {
            return;
        }
        ByteBuffer packet = packets.duplicate();
        int end = packets.limit();
        for (int start = packets.position(); start < end; start += packetSizeBytes) {
            int length = Math.min(packetSizeBytes, end - start);
            if (length > MAX_PACKET_BYTES) {
                loop.execute(() -> reportTooLong(length));
            } else if (!current.send(packet.limit(start + length).position(start))) {
                lostPackets++;
            }
        }
        if (!hasReceived && !timer.isRunning()) {
            timer.start(RESPONSE_TIMEOUT_NANOS);
        }
    }

    private void reportTooLong(int length) {
        if (state != State.CLOSED) {
            listener.packetTooLong(this, length, 0);
        }
    }

    @Override
    public long lostPackets() {
        return lostPackets;
    }

    @Override
    public void close() {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            timer.cancel();
            abort();
            whenClosed.accept(this);
        }
    }
}
