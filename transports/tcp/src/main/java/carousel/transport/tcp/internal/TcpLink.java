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

    private final Sockets sockets;
    private final EventLoop loop;
    private final TransportListener listener;
    private final InetSocketAddress remoteAddress;
    private final Consumer<TcpLink> whenClosed;

    /** Restarts the outgoing connection when the retry delay or the response timeout expires. */
    private final LoopTimer timer;

    /** The connection that this end has opened or is opening. */
    private @Nullable Connection outgoing;

    /** The connection being opened after a key change. Once it is open, it replaces the outgoing connection. */
    private @Nullable Connection replacement;

    /** Delays the next attempt to open the replacement connection after a key change. */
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
    private @Nullable Connection incoming;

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
            Sockets sockets,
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

    /** Makes the connection with the new key the outgoing connection, whether or not it is open yet. */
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
        Connection old = replacement;
        replacement = null;
        if (old != null) {
            old.abort();
        }
    }

    /** Handles the events of one outgoing connection. Events from earlier connections are ignored. */
    private final class Attempt implements ConnectionListener {
        private @Nullable Connection connection;

        private boolean isCurrent() {
            return connection != null && connection == outgoing;
        }

        private boolean isReplacement() {
            return connection != null && connection == replacement;
        }

        @Override
        public void opened() {
            Connection outdated = outgoing;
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
            if (isCurrent()) {
                connectReplacement();
            }
        }

        /** Closes the connections that use the old key, because the peer has rejected the new one. */
        @Override
        public void keyRejected() {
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
        Connection old = outgoing;
        outgoing = null;
        isOutgoingOpen = false;
        if (old != null) {
            old.abort();
        }
    }

    /** Adopts an incoming connection and closes the previous one, which the peer no longer uses. */
    ConnectionListener accept(Connection connection) {
        Connection old = incoming;
        incoming = connection;
        if (old != null) {
            old.close();
        }
        return new Accepted(connection);
    }

    private final class Accepted implements ConnectionListener {
        private final Connection connection;

        Accepted(Connection connection) {
            this.connection = connection;
        }

        @Override
        public void opened() {}

        @Override
        public void received(ByteBuffer packet) {
            packetReceived();
            listener.received(packet, remoteAddress);
        }

        @Override
        public void ended(String reason, boolean wasRefused) {
            if (connection == incoming) {
                incoming = null;
                reportIfDown(reason);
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
        Connection old = incoming;
        incoming = null;
        if (old != null) {
            old.abort();
        }
        if (isOutgoingOpen) {
            restartOutgoing();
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
        Connection connection = isOutgoingOpen ? outgoing : incoming;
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
        abortReplacement();
        Connection oldOutgoing = outgoing;
        Connection oldIncoming = incoming;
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
