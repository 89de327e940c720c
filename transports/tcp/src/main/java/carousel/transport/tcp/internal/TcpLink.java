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
 * The way to one peer. Each end makes a connection and sends on its own; while a firewall lets only one of them through, both send on that. One that is lost is made
 * again for as long as the link is there, and always anew: the kernel tries an old one more and more seldom.
 */
final class TcpLink implements TransportLink {
    /** The length of a packet has two bytes. */
    static final int MAX_PACKET_BYTES = 65_535;

    /** One that held for so long is made again at once when it breaks. */
    static final long PROVEN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Before the second attempt; each pause is twice the one before. */
    static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Pings are answered; a connection on which nothing was is of no use, whatever the kernel hopes for. */
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Both ends replace their connections at a key change, and the link stays up for this long without one. */
    static final long KEY_CHANGE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Sockets sockets;
    private final EventLoop loop;
    private final TransportListener listener;
    private final InetSocketAddress remoteAddress;
    private final Consumer<TcpLink> whenClosed;

    /** Ends a pause, or the patience with an own connection on which nothing is heard. */
    private final LoopTimer timer;

    /** Made by this end, or about to be. */
    private @Nullable Connection own;

    /** Replaces an outdated own connection as soon as it is open. */
    private @Nullable Connection replacement;

    /** Runs between two attempts to make the replacement. */
    private final LoopTimer replacementDelay;

    private boolean isOwnOpen;
    private long attemptNanos;
    private long pauseNanos = FIRST_PAUSE_NANOS;

    /** An own one that held has just ended, and the next will tell whether the peer is gone, or only that connection. */
    private boolean isBeingMended;

    /** Made by the peer. */
    private @Nullable Connection theirs;

    /** Whether the last attempt found that nobody listens. */
    private boolean isRefused;

    /** Whether the peer was heard since the own connection was begun. */
    private boolean isHeard;

    /** Whether the link was up at the last key change. */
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
        timer = loop.newTimer(this::timeIsUp);
        replacementDelay = loop.newTimer(this::connectReplacement);
    }

    void connect() {
        attemptNanos = loop.nanoTime();
        isHeard = false;
        timer.cancel();
        Attempt attempt = new Attempt();
        try {
            own = attempt.connection = sockets.connect(remoteAddress, attempt);
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            isBeingMended = false;
            pause();
            loop.execute(() -> tellIfLost(reason));
        }
    }

    private void connectReplacement() {
        Attempt attempt = new Attempt();
        try {
            replacement = attempt.connection = sockets.connect(remoteAddress, attempt);
        } catch (IOException e) {
            replacementDelay.start(FIRST_PAUSE_NANOS); // until the outdated connection ends
        }
    }

    /** Makes the replacement the own connection, whether or not it is open yet. */
    private void useReplacement() {
        own = replacement;
        replacement = null;
        isOwnOpen = false;
        isBeingMended = true;
        isHeard = false;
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

    /** News of one own connection; that of an earlier one is not the link's any more. */
    private final class Attempt implements ConnectionListener {
        private @Nullable Connection connection;

        private boolean isCurrent() {
            return connection != null && connection == own;
        }

        private boolean isReplacement() {
            return connection != null && connection == replacement;
        }

        @Override
        public void opened() {
            Connection outdated = own;
            if (isReplacement() && outdated != null) {
                useReplacement();
                outdated.close();
            }
            if (isCurrent()) {
                isOwnOpen = true;
                isBeingMended = false;
                isRefused = false;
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
        public void ended(String reason, boolean wasRefused) {
            if (isReplacement()) {
                replacement = null;
                replacementDelay.start(FIRST_PAUSE_NANOS);
            } else if (isCurrent() && replacement != null) {
                useReplacement();
            } else if (isCurrent()) {
                replacementDelay.cancel();
                ownEnded(reason, wasRefused);
            }
        }

        @Override
        public void outdated() {
            if (isCurrent()) {
                connectReplacement();
            }
        }

        /** No replacement can succeed, so there is no reason to keep connections with the old key. */
        @Override
        public void keyRejected() {
            if (theirs != null) {
                theirs.endIfOutdated();
            }
            if (own != null) {
                own.endIfOutdated();
            }
        }
    }

    private void ownEnded(String reason, boolean wasRefused) {
        boolean hasHeld = isOwnOpen && loop.nanoTime() - attemptNanos >= PROVEN_NANOS;
        own = null;
        isOwnOpen = false;
        isRefused = wasRefused;
        isBeingMended = hasHeld;
        if (hasHeld) {
            pauseNanos = FIRST_PAUSE_NANOS;
            connect();
        } else {
            pause();
            tellIfLost(reason);
        }
    }

    private void pause() {
        timer.start(pauseNanos);
        pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
    }

    private void timeIsUp() {
        abortOwn();
        connect();
    }

    private void abortOwn() {
        abortReplacement();
        Connection old = own;
        own = null;
        isOwnOpen = false;
        if (old != null) {
            old.abort();
        }
    }

    /** Takes a connection that the peer has made, in the place of an earlier one: he has given that up, or will not miss it. */
    ConnectionListener accept(Connection connection) {
        Connection old = theirs;
        theirs = connection;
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
            heard();
            listener.received(packet, remoteAddress);
        }

        @Override
        public void ended(String reason, boolean wasRefused) {
            if (connection == theirs) {
                theirs = null;
                tellIfLost(reason);
            }
        }
    }

    private void heard() {
        if (!isHeard) {
            isHeard = true;
            if (isOwnOpen) {
                timer.cancel();
            }
        }
    }

    private void tellIfLost(String reason) {
        if (isClosed || isConnected()) {
            return;
        }
        if (isRefused) {
            listener.refused(this, reason);
        } else {
            listener.unreachable(this, reason);
        }
    }

    @Override
    public void reconnect() {
        Connection old = theirs;
        theirs = null;
        if (old != null) {
            old.abort();
        }
        if (isOwnOpen) {
            timeIsUp();
        }
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return remoteAddress;
    }

    @Override
    public boolean isConnected() {
        return isOwnOpen || theirs != null || isBeingMended || isChangingKey();
    }

    /** Notes a key change, which may end the connections although the peer is healthy. */
    void expectReconnect() {
        hasKeyChanged = isConnected();
        keyChangeNanos = loop.nanoTime();
        pauseNanos = FIRST_PAUSE_NANOS;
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
        Connection way = isOwnOpen ? own : theirs;
        if (way == null || sizeBytes == 0) {
            return;
        }
        if (sizeBytes > MAX_PACKET_BYTES) {
            loop.execute(() -> tellTooLong(sizeBytes));
            return;
        }
        lostPackets += way.send(packets, sizeBytes);
        if (isOwnOpen && !isHeard && !timer.isRunning()) {
            timer.start(SILENCE_NANOS);
        }
    }

    private void tellTooLong(int sizeBytes) {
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
        isBeingMended = false;
        isOwnOpen = false;
        timer.cancel();
        abortReplacement();
        Connection made = own;
        Connection taken = theirs;
        own = null;
        theirs = null;
        if (made != null) {
            made.close();
        }
        if (taken != null) {
            taken.close();
        }
        whenClosed.accept(this);
    }
}
