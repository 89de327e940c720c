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

    static final long CONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    /** Minimum time between the starts of two connection attempts. */
    static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A live peer answers pings. So a new association is replaced if nothing arrives from the peer for this long, even
     * if the kernel still considers it connected.
     */
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private enum State {
        PAUSE,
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
    private State state = State.PAUSE;
    private @Nullable Association association;
    private long attemptNanos;

    /** Whether a packet has arrived from the peer since the current association was opened. */
    private boolean isHeard;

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
        timer = loop.newTimer(this::timeIsUp);
    }

    void connect() {
        state = State.CONNECTING;
        attemptNanos = loop.nanoTime();
        isHeard = false;
        timer.start(CONNECT_NANOS);
        Attempt attempt = new Attempt();
        try {
            association = attempt.association = sctp.connect(remoteAddress, attempt);
        } catch (IOException e) {
            pause();
        }
    }

    /** Handles the events of one association. Events from earlier associations are ignored. */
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
                heard();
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
        if (wasConnected && loop.nanoTime() - attemptNanos >= ATTEMPT_NANOS) {
            connect();
        } else {
            pause();
        }
        if (isRefused) {
            listener.refused(this, reason);
        } else if (wasConnected) {
            listener.unreachable(this, reason);
        }
    }

    private void pause() {
        state = State.PAUSE;
        timer.start(Math.max(0, attemptNanos + ATTEMPT_NANOS - loop.nanoTime()));
    }

    private void timeIsUp() {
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
    void heard() {
        if (!isHeard) {
            isHeard = true;
            if (state == State.CONNECTED) {
                timer.cancel();
            }
        }
    }

    @Override
    public void reconnect() {
        if (state == State.CONNECTED) {
            timeIsUp();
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
        Association way = association;
        if (way == null || state != State.CONNECTED) {
            return;
        }
        ByteBuffer packet = packets.duplicate();
        int end = packets.limit();
        for (int start = packets.position(); start < end; start += packetSizeBytes) {
            int length = Math.min(packetSizeBytes, end - start);
            if (length > MAX_PACKET_BYTES) {
                loop.execute(() -> tellTooLong(length));
            } else if (!way.send(packet.limit(start + length).position(start))) {
                lostPackets++;
            }
        }
        if (!isHeard && !timer.isRunning()) {
            timer.start(SILENCE_NANOS);
        }
    }

    private void tellTooLong(int length) {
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
