package carousel.transport.tcp.internal;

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
 * The link to one peer. Each end opens a connection and sends on it. If a firewall lets only one of the two through,
 * both ends send on that one. A lost connection is replaced until the link is closed. It is always a new connection,
 * because the kernel's retry interval for an old one keeps growing.
 *
 * <p>A connection that may still work is used until its replacement is open, and is then read to its end. A TLS
 * handshake can take seconds on a busy host, and the loss of a single ping can take a knet link down.
 */
final class TcpLink implements TransportLink {
    /** The largest packet size that fits into the two-byte length field. */
    static final int MAX_PACKET_BYTES = 65_535;

    /** A connection that lasted this long is reopened without delay when it breaks. */
    static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The delay before the first retry. It doubles with each further retry. */
    static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A new connection is replaced if nothing arrives from the peer for this long, even if the kernel still considers
     * it connected. A live peer would have answered knet's heartbeats.
     */
    static final long RESPONSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long the link counts as up without a connection after a key change, while both ends reconnect. */
    static final long KEY_CHANGE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How long connections are kept after the peer has stopped responding, in case it is only paused. */
    static final long SILENCE_GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final StreamSockets sockets;
    private final EventLoop loop;
    private final TransportListener listener;
    private final InetSocketAddress remoteAddress;
    private final Consumer<TcpLink> whenClosed;

    /** Restarts the outgoing connection when the retry delay or the response timeout expires. */
    private final LoopTimer timer;

    /** The connection that this end has opened or is opening. */
    private @Nullable LinkConnection outgoing;

    /** The connection being opened after a key change or a silence. Once open, it replaces the outgoing connection. */
    private @Nullable LinkConnection replacement;

    /** Delays the next attempt to open the replacement connection. */
    private final LoopTimer replacementDelay;

    private boolean isOutgoingOpen;
    private long attemptNanos;
    private long backoffNanos = MIN_BACKOFF_NANOS;

    /**
     * Whether a stable outgoing connection has just closed. The link stays up until the next attempt shows whether the
     * peer itself is down.
     */
    private boolean isReconnecting;

    /** The connection that the peer has opened. */
    private @Nullable LinkConnection incoming;

    /** The peer's previous connection, on which packets may still be in flight. The peer closes it. */
    private @Nullable LinkConnection previousIncoming;

    /** Aborts {@link #silentOutgoing} and {@link #silentIncoming} if they are still in use when it expires. */
    private final LoopTimer silenceGrace;

    private @Nullable LinkConnection silentOutgoing;
    private @Nullable LinkConnection silentIncoming;

    /** Whether the last connection attempt was refused because the peer's port is closed. */
    private boolean isRefused;

    /** Whether a packet has arrived from the peer since the outgoing connection was started. */
    private boolean hasReceived;

    /** Whether the cluster key changed while the link was up. The link then stays up briefly while it reconnects. */
    private boolean hasKeyChanged;

    private long keyChangeNanos;
    private long lostPackets;
    private boolean isClosed;

    TcpLink(
            StreamSockets sockets,
            EventLoop loop,
            TransportListener listener,
            InetSocketAddress remoteAddress,
            Consumer<TcpLink> whenClosed) {
        this.sockets = sockets;
        this.loop = loop;
        this.listener = listener;
        this.remoteAddress = remoteAddress;
        this.whenClosed = whenClosed;
        timer = loop.newTimer(this::restartOutgoing);
        replacementDelay = loop.newTimer(this::connectReplacement);
        silenceGrace = loop.newTimer(this::abortSilentConnections);
    }

    void connect() {
        attemptNanos = loop.nanoTime();
        hasReceived = false;
        timer.cancel();
        Attempt attempt = new Attempt();
        try {
            outgoing = attempt.connection = sockets.connect(remoteAddress, attempt);
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            isReconnecting = false;
            scheduleRetry();
            loop.execute(() -> reportIfDown(reason));
        }
    }

    private void connectReplacement() {
        Attempt attempt = new Attempt();
        try {
            replacement = attempt.connection = sockets.connect(remoteAddress, attempt);
        } catch (IOException e) {
            replacementDelay.start(MIN_BACKOFF_NANOS); // retry while the old connection lasts
        }
    }

    /** Returns whether the outgoing connection is waiting for its replacement. */
    boolean isReplacing() {
        return replacement != null || replacementDelay.isRunning();
    }

    /** Makes the replacement the outgoing connection, whether or not it is open yet. */
    private void useReplacement() {
        outgoing = replacement;
        replacement = null;
        isOutgoingOpen = false;
        isReconnecting = true;
        hasReceived = false;
        attemptNanos = loop.nanoTime();
        timer.cancel();
    }

    private void abortReplacement() {
        replacementDelay.cancel();
        LinkConnection old = replacement;
        replacement = null;
        if (old != null) {
            old.abort();
        }
    }

    /** Handles the events of one outgoing connection. Events from earlier connections are ignored. */
    @SuppressWarnings("ReferenceEquality") // compares instances
    private final class Attempt implements ConnectionListener {
        private @Nullable LinkConnection connection;

        private boolean isCurrent() {
            return connection != null && connection == outgoing;
        }

        private boolean isReplacement() {
            return connection != null && connection == replacement;
        }

        @Override
        public void opened() {
            LinkConnection outdated = outgoing;
            if (isReplacement() && outdated != null) {
                useReplacement();
                outdated.close();
            }
            if (isCurrent()) {
                isOutgoingOpen = true;
                isReconnecting = false;
                isRefused = false;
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
        public void ended(String reason, boolean wasRefused) {
            if (isReplacement()) {
                replacement = null;
                replacementDelay.start(MIN_BACKOFF_NANOS);
            } else if (isCurrent() && replacement != null) {
                useReplacement();
            } else if (isCurrent()) {
                replacementDelay.cancel();
                outgoingClosed(reason, wasRefused);
            }
        }

        @Override
        public void outdated() {
            if (isCurrent() && !isReplacing()) {
                connectReplacement();
            }
        }

        /** Closes the connections that use the old key, because the peer has rejected the new one. */
        @Override
        public void keyRejected() {
            if (previousIncoming != null) {
                previousIncoming.closeIfOutdated();
            }
            if (incoming != null) {
                incoming.closeIfOutdated();
            }
            if (outgoing != null) {
                outgoing.closeIfOutdated();
            }
        }
    }

    private void outgoingClosed(String reason, boolean wasRefused) {
        boolean wasStable = isOutgoingOpen && loop.nanoTime() - attemptNanos >= STABLE_NANOS;
        outgoing = null;
        isOutgoingOpen = false;
        isRefused = wasRefused;
        isReconnecting = wasStable;
        if (wasStable) {
            backoffNanos = MIN_BACKOFF_NANOS;
            connect();
        } else {
            scheduleRetry();
            reportIfDown(reason);
        }
    }

    private void scheduleRetry() {
        timer.start(backoffNanos);
        backoffNanos = Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
    }

    private void restartOutgoing() {
        abortOutgoing();
        connect();
    }

    private void abortOutgoing() {
        abortReplacement();
        LinkConnection old = outgoing;
        outgoing = null;
        isOutgoingOpen = false;
        if (old != null) {
            old.abort();
        }
    }

    /** Adopts an incoming connection. The peer sends on the previous one until it sees that the new one is open. */
    ConnectionListener accept(LinkConnection connection) {
        if (incoming != null) {
            closePreviousIncoming();
            previousIncoming = incoming;
        }
        incoming = connection;
        return new Accepted(connection);
    }

    private void closePreviousIncoming() {
        LinkConnection old = previousIncoming;
        previousIncoming = null;
        if (old != null) {
            old.close();
        }
    }

    @SuppressWarnings("ReferenceEquality") // compares instances
    private final class Accepted implements ConnectionListener {
        private final LinkConnection connection;

        Accepted(LinkConnection connection) {
            this.connection = connection;
        }

        @Override
        public void opened() {}

        @Override
        public void received(ByteBuffer packet) {
            if (connection == silentIncoming) {
                silentIncoming = null;
            }
            packetReceived();
            listener.received(packet, remoteAddress);
        }

        @Override
        public void ended(String reason, boolean wasRefused) {
            if (connection == incoming) {
                incoming = null;
                reportIfDown(reason);
            } else if (connection == previousIncoming) {
                previousIncoming = null;
            }
        }
    }

    private void packetReceived() {
        if (!hasReceived) {
            hasReceived = true;
            if (isOutgoingOpen) {
                timer.cancel();
            }
        }
    }

    private void reportIfDown(String reason) {
        if (isClosed || isConnected()) {
            return;
        }
        if (isRefused) {
            listener.portClosed(this, reason);
        } else {
            listener.unreachable(this, reason);
        }
    }

    @Override
    public void reconnect() {
        if (isClosed) {
            return;
        }
        closePreviousIncoming();
        silentIncoming = incoming;
        silentOutgoing = isOutgoingOpen ? outgoing : null;
        silenceGrace.start(SILENCE_GRACE_NANOS);
        if (isOutgoingOpen && !isReplacing()) {
            connectReplacement();
        }
    }

    @SuppressWarnings("ReferenceEquality") // compares instances
    private void abortSilentConnections() {
        LinkConnection oldIncoming = silentIncoming;
        LinkConnection oldOutgoing = silentOutgoing;
        silentIncoming = null;
        silentOutgoing = null;
        if (oldIncoming != null && oldIncoming == incoming) {
            incoming = null;
            oldIncoming.abort();
        }
        if (oldOutgoing == null || oldOutgoing != outgoing) {
            return;
        }
        if (replacement == null) {
            restartOutgoing();
        } else {
            useReplacement();
            oldOutgoing.abort();
        }
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return remoteAddress;
    }

    @Override
    public boolean isConnected() {
        return isOutgoingOpen || incoming != null || isReconnecting || isChangingKey();
    }

    /** Records a key change, so that the link stays up briefly while its connections are replaced. */
    void expectReconnect() {
        hasKeyChanged = isConnected();
        keyChangeNanos = loop.nanoTime();
        backoffNanos = MIN_BACKOFF_NANOS;
    }

    private boolean isChangingKey() {
        return hasKeyChanged && !isClosed && !isRefused && loop.nanoTime() - keyChangeNanos < KEY_CHANGE_NANOS;
    }

    @Override
    public void send(ByteBuffer packets, int packetSizeBytes) {
        if (packetSizeBytes < 1) {
            throw new IllegalArgumentException("The packet size is " + packetSizeBytes + ", expected 1 or more.");
        }
        int sizeBytes = Math.min(packetSizeBytes, packets.remaining());
        LinkConnection connection = isOutgoingOpen ? outgoing : incoming;
        if (connection == null || sizeBytes == 0) {
            return;
        }
        if (sizeBytes > MAX_PACKET_BYTES) {
            loop.execute(() -> reportTooLong(sizeBytes));
            return;
        }
        lostPackets += connection.send(packets, sizeBytes);
        if (isOutgoingOpen && !hasReceived && !timer.isRunning()) {
            timer.start(RESPONSE_TIMEOUT_NANOS);
        }
    }

    private void reportTooLong(int sizeBytes) {
        if (!isClosed) {
            listener.packetTooLong(this, sizeBytes, 0);
        }
    }

    @Override
    public long lostPackets() {
        return lostPackets;
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        isReconnecting = false;
        isOutgoingOpen = false;
        timer.cancel();
        silenceGrace.cancel();
        abortReplacement();
        closePreviousIncoming();
        LinkConnection oldOutgoing = outgoing;
        LinkConnection oldIncoming = incoming;
        outgoing = null;
        incoming = null;
        if (oldOutgoing != null) {
            oldOutgoing.close();
        }
        if (oldIncoming != null) {
            oldIncoming.close();
        }
        whenClosed.accept(this);
    }
}
