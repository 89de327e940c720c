package carousel.service.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.internal.cpg.GroupRelay;
import carousel.satellite.link.CertificateExpiry;
import carousel.satellite.link.Frame;
import carousel.satellite.link.FrameCodec;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.PeerText;
import carousel.satellite.link.Result;
import carousel.satellite.link.Switchover;
import carousel.satellite.link.TrustAnchor;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.send.Outbox;
import carousel.service.satellite.internal.send.SendBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The parent's connection to one satellite, from the first connection attempt. Use it on the event loop only. */
final class SatelliteConnection implements LinkChannel.Listener {
    /** Manages all connections of the parent. */
    interface Owner {
        Frame.ParentHello hello(int satelliteId);

        /** Returns how long either end may be silent. */
        default long idleTimeoutMillis() {
            return LinkChannel.IDLE_TIMEOUT_MILLIS;
        }

        StandbyListener standbyListener();

        /** Signals that {@link #switchTo} has finished. */
        default void switched(SatelliteConnection connection) {}

        /** Signals that the satellite has been admitted. */
        void joined(SatelliteConnection connection);

        /** Signals that the ring has accepted the last message of a satellite that {@link #askToMove} has asked. */
        default void readyToMove(SatelliteConnection connection, int parentId) {}

        /** Signals that a satellite has no connection to the parent that {@link #askToMove} has named. */
        default void unableToMove(SatelliteConnection connection, int parentId) {}

        SatelliteRequestHandler requestHandler(SatelliteConnection connection);

        /**
         * Signals that the connection attempt failed or the connection was lost.
         *
         * @param wasMember whether the satellite had been admitted
         */
        void lost(SatelliteConnection connection, boolean wasMember, String reason);
    }

    /** Manages the connections that serve no satellite yet. */
    interface StandbyListener {
        /** Signals that a standby connection has completed its handshake. */
        void standingBy(SatelliteConnection connection);

        /** Signals that the satellite has responded on a standby connection. */
        default void responded(SatelliteConnection connection) {}

        /** Signals that the satellite has new credentials, and needs another connection. */
        default void renewalRequested(SatelliteConnection connection) {}
    }

    /** The number of one-second polls after which an incomplete connection setup is abandoned. */
    private static final int MAX_SETUP_POLLS = 10;

    /** The maximum number of group join messages that a satellite may send while its connection is set up. */
    private static final int MAX_JOINS = 100_000;

    /**
     * The maximum size of one group join message. This limits memory use, because a satellite's join messages are
     * buffered and validated only when all of them have arrived.
     */
    private static final int MAX_JOIN_BYTES = 256;

    /**
     * A satellite that sends datagrams is read until this much waits for the ring, so that its datagrams overtake those
     * messages while the ring is changing.
     */
    private static final int READ_AHEAD_BYTES = 64 << 10;

    private static final int READ_AHEAD_MESSAGES = 256;

    private enum State {
        /** The TCP connection or the TLS handshake is not complete. */
        CONNECTING,
        /** The satellite is authenticated, but has another parent. */
        STANDING_BY,
        /** The parent's greeting has been sent. */
        GREETING,
        /** The satellite is sending a group join message for each group membership of its processes. */
        RECEIVING_JOINS,
        /** The ring has moved the satellite here, but it is still receiving from its previous parent. */
        ARRIVING,

        /** The satellite has been admitted. */
        MEMBER,
        CLOSED
    }

    /** How far a planned move to another parent has come. */
    private enum Departure {
        NONE,
        ASKED,

        /** The satellite has sent its last frame. */
        PAUSED,

        /** The owner knows that the ring has accepted all messages of the satellite. */
        READY,
        DEPARTED
    }

    private final Satellite satellite;
    private final GroupRelay relay;
    private final Outbox.Shared shared;
    private final Owner owner;
    private volatile State state = State.CONNECTING;
    private Departure departure = Departure.NONE;
    private int nextParentId;
    private int polls;
    private boolean isStandby;
    private boolean hasReceivedKeepalive;
    private boolean isClosedOnPurpose;
    private @Nullable LinkChannel channel;
    private @Nullable Outbox outbox;
    private @Nullable SatelliteRequestHandler requestHandler;
    private final List<ByteBuffer> joins = new ArrayList<>();
    /** Messages that the ring has not accepted yet. Reading is paused while there are too many. */
    private final Queue<ByteBuffer> sendQueue = new ArrayDeque<>();

    private long sendQueueBytes;
    private String release = "";
    private boolean movesWithoutLoss;
    private boolean hasSentDatagram;

    SatelliteConnection(Satellite satellite, GroupRelay relay, Outbox.Shared shared, Owner owner) {
        this.satellite = satellite;
        this.relay = relay;
        this.shared = shared;
        this.owner = owner;
    }

    /** Makes the connection stop after the handshake, until {@link #takeOver} is called. */
    void standBy() {
        isStandby = true;
    }

    boolean isStandingBy() {
        return state == State.STANDING_BY;
    }

    /** Returns whether the satellite has sent a keepalive, which proves that it has accepted this node's credentials. */
    boolean hasReceivedKeepalive() {
        return hasReceivedKeepalive;
    }

    /** Makes this node the satellite's parent, over the standby connection. */
    void takeOver() {
        isStandby = false;
        shared.pacer().add(_ -> {
            LinkChannel present = channel;
            if (present != null && isStandingBy()) {
                present.setStandingBy(false);
                sendHello(present);
            }
        });
    }

    /** Sends a frame on a standby connection, to which the satellite responds. */
    void ask(Frame question) {
        if (isStandingBy()) {
            enqueue(question);
        }
    }

    /** Offers this standby connection for a move. */
    void offer() {
        ask(new Frame.Offer(owner.hello(satellite.nodeId())));
    }

    /** Asks the satellite to move to another parent. Returns false if an earlier request is still open. */
    boolean askToMove(int parentId) {
        if (departure != Departure.NONE) {
            return false;
        }
        departure = Departure.ASKED;
        nextParentId = parentId;
        enqueue(new Frame.Move(parentId));
        return true;
    }

    /** Lets a satellite that is ready to move continue with this parent. */
    void stay() {
        departure = Departure.NONE;
        enqueue(new Frame.Stay());
    }

    /** Records that the ring has delivered the mark of the satellite's move. Returns false if it was not waiting for it. */
    boolean depart() {
        boolean isExpected = departure == Departure.READY;
        if (isExpected) {
            departure = Departure.DEPARTED;
        }
        return isExpected;
    }

    /** Begins to queue the ring's messages on this standby connection, until the satellite has all earlier ones. */
    void arrive() {
        enqueue(new Frame.Moved());
        Objects.requireNonNull(channel).hold();
        isStandby = false;
        movesWithoutLoss = true;
        state = State.ARRIVING;
    }

    /** Starts to move to the socket of a standby connection, which receives the old socket. */
    void switchTo(SatelliteConnection standby) {
        if (channel != null && standby.channel != null) {
            Switchover.start(channel, standby.channel);
        }
    }

    /** Returns the channel, or null until the TCP connection is established. */
    @Nullable
    LinkChannel channel() {
        return channel;
    }

    Satellite satellite() {
        return satellite;
    }

    /** Returns true until the connection is closed. Thread-safe. */
    boolean isWanted() {
        return state != State.CLOSED;
    }

    /** Returns the satellite's release, or an empty string if it is unknown. */
    String release() {
        return release;
    }

    boolean isMember() {
        return state == State.MEMBER;
    }

    /** Returns whether the satellite knows {@link Frame.Move}. */
    boolean movesWithoutLoss() {
        return movesWithoutLoss;
    }

    /** Returns whether the connection has ended for another reason than a move or a reload. */
    boolean hasFailed() {
        return state == State.CLOSED && !isClosedOnPurpose;
    }

    /** Returns whether the connection ended because a key or certificate was rejected or had expired. */
    boolean hasAuthenticationFailed() {
        return channel != null && channel.hasAuthenticationFailed();
    }

    /** Returns the satellite's certificate that expires first, or null if it has none. */
    @Nullable
    CertificateExpiry expiry() {
        return channel == null ? null : channel.peerExpiry();
    }

    /** Returns the id of the join secret or authority with which the satellite has authenticated, or 0. */
    long anchorId() {
        TrustAnchor anchor = channel == null ? null : channel.peerAnchor();
        return anchor == null ? 0 : anchor.id();
    }

    /** Counts one periodic check, and returns whether the connection setup has timed out. */
    boolean isOverdue() {
        return state != State.MEMBER && ++polls > MAX_SETUP_POLLS;
    }

    /** Adopts the channel once the TCP connection is established. */
    void opened(LinkChannel newChannel) {
        channel = newChannel;
        outbox = new Outbox(newChannel, shared);
        if (state == State.CLOSED) {
            newChannel.close("the connection is no longer needed");
        }
    }

    /** Reports that the connection could not be established. */
    void failed(String reason) {
        end(Reason.NODEDOWN, reason);
    }

    /** Ends the connection. The satellite receives the reason in a later turn, because many may end together. */
    void close(Reason reason, String message) {
        isClosedOnPurpose = reason == Reason.LEAVE;
        if (outbox != null) {
            outbox.reject(message);
        }
        end(reason, message);
    }

    /** Closes the socket immediately. Until then, the satellite would reject its next parent. */
    void closeNow(Reason reason, String message) {
        isClosedOnPurpose = reason == Reason.LEAVE;
        if (channel != null) {
            channel.reject(message);
        }
        end(reason, message);
    }

    /** Closes the connection because the satellite has another parent. Its processes stay in their groups. */
    void handOver(String message) {
        relay.handOver(satellite.nodeId());
        close(Reason.LEAVE, message);
    }

    /** Returns whether the satellite's processes are in their groups through this connection. */
    boolean isInGroups() {
        return state == State.MEMBER || state == State.ARRIVING;
    }

    private void end(Reason reason, String message) {
        if (state == State.CLOSED) {
            return;
        }
        boolean wasMember = isInGroups();
        state = State.CLOSED;
        if (requestHandler != null) {
            requestHandler.close();
        }
        if (wasMember) {
            relay.dismiss(satellite.nodeId(), reason);
        }
        owner.lost(this, wasMember, message);
    }

    /** Queues encoded frames from {@link SendBudget#copy}, and retains their buffer. */
    void write(ByteBuf frames) {
        if (outbox != null && state != State.CLOSED) {
            outbox.write(frames);
        }
    }

    /** Queues a frame if the satellite has been admitted. */
    void send(Frame frame) {
        if (isInGroups()) {
            enqueue(frame);
        }
    }

    private void enqueue(Frame frame) {
        ByteBuf bytes = FrameCodec.encode(ByteBufAllocator.DEFAULT, frame);
        try {
            if (frame instanceof Frame.Response response && !LinkChannel.fits(bytes)) {
                String reason = "The response has " + bytes.readableBytes()
                        + " bytes, which is too long for a satellite. Use a longer prefix.";
                bytes.clear();
                FrameCodec.append(
                        bytes,
                        new Frame.Response(response.number(), new Result.Failed(CorosyncStatus.TOO_BIG, reason)));
            }
            if (outbox != null && state != State.CLOSED) {
                outbox.writeCopy(bytes);
            }
        } finally {
            bytes.release();
        }
    }

    /** Sends a datagram immediately, or drops it if the satellite is slow. */
    void sendDatagram(ByteBuffer datagram) {
        if (outbox != null && state == State.MEMBER) {
            outbox.sendDatagram(datagram);
        }
    }

    /** Sends the queued messages when the ring has capacity again. */
    void sendQueued() {
        LinkChannel present = channel;
        if (sendQueue.isEmpty() || present == null || state != State.MEMBER) {
            return;
        }
        try {
            while (!sendQueue.isEmpty() && relay.multicast(satellite.nodeId(), sendQueue.element())) {
                sendQueueBytes -= sendQueue.remove().capacity();
            }
        } catch (CorosyncException e) {
            close(Reason.NODEDOWN, String.valueOf(e.getMessage()));
            return;
        }
        if (sendQueue.isEmpty()) {
            present.setReading(true);
            reportIfReadyToMove();
        }
    }

    private void reportIfReadyToMove() {
        if (departure == Departure.PAUSED && sendQueue.isEmpty()) {
            departure = Departure.READY;
            owner.readyToMove(this, nextParentId);
        }
    }

    @Override
    public void authenticated(LinkChannel link) {
        if (state == State.CONNECTING && isStandby) {
            state = State.STANDING_BY;
            link.setStandingBy(true);
            link.send(new Frame.Standby());
            owner.standbyListener().standingBy(this);
        } else if (state == State.CONNECTING) {
            sendHello(link);
        }
    }

    private void sendHello(LinkChannel link) {
        state = State.GREETING;
        link.send(owner.hello(satellite.nodeId()));
        updateIdleTimeout();
    }

    /** Applies the owner's idle timeout to both ends. A connection that is not greeted yet does that later. */
    void updateIdleTimeout() {
        long millis = owner.idleTimeoutMillis();
        boolean isGreeted = state != State.CONNECTING && state != State.STANDING_BY && state != State.ARRIVING;
        if (channel != null && isGreeted && channel.idleTimeoutMillis() != millis) {
            channel.setIdleTimeout(millis);
            enqueue(new Frame.IdleTimeout(millis));
        }
    }

    @Override
    public void received(LinkChannel from, Frame frame) {
        try {
            if (frame instanceof Frame.SatelliteHello hello && (state == State.GREETING || state == State.ARRIVING)) {
                helloReceived(from, hello);
            } else if (frame instanceof Frame.Multicast message && state == State.RECEIVING_JOINS) {
                if (joins.size() >= MAX_JOINS) {
                    from.close("it reported more than " + MAX_JOINS + " memberships in process groups");
                } else if (message.message().remaining() > MAX_JOIN_BYTES) {
                    from.close("it sent an oversized request to join a process group");
                } else {
                    joins.add(copy(message.message()));
                }
            } else if (frame instanceof Frame.Ready && state == State.RECEIVING_JOINS) {
                relay.admit(satellite.nodeId(), joins);
                joins.clear();
                becomeMember();
            } else if (frame instanceof Frame.Probe) {
                hasReceivedKeepalive = true;
                owner.standbyListener().responded(this);
            } else if (frame instanceof Frame.RenewalRequest) {
                owner.standbyListener().renewalRequested(this);
            } else if (state == State.MEMBER) {
                handleMemberFrame(from, frame);
            } else if (state != State.CLOSED) {
                from.close("it sent an unexpected frame during connection setup");
            }
        } catch (CorosyncException e) {
            from.close(String.valueOf(e.getMessage()));
        }
    }

    private void helloReceived(LinkChannel from, Frame.SatelliteHello hello) {
        String cluster = owner.hello(satellite.nodeId()).cluster();
        if (hello.version() < Frame.MIN_SATELLITE_VERSION) {
            from.reject("it uses protocol version " + hello.version() + ", expected " + Frame.MIN_SATELLITE_VERSION
                    + " or higher");
        } else if (!hello.cluster().equals(cluster)) {
            from.reject("it belongs to cluster \"" + PeerText.printable(hello.cluster()) + "\", expected \"" + cluster
                    + "\"");
        } else if (hello.nodeId() != satellite.nodeId()) {
            from.reject("it is satellite " + Integer.toUnsignedString(hello.nodeId()) + ", not " + satellite);
        } else {
            release = PeerText.printable(hello.release());
            movesWithoutLoss = hello.version() > Frame.MIN_SATELLITE_VERSION;
            if (state == State.ARRIVING) {
                from.setStandingBy(false);
                from.release();
                writable(from);
                becomeMember();
                updateIdleTimeout();
            } else {
                state = State.RECEIVING_JOINS;
            }
        }
    }

    private void becomeMember() {
        state = State.MEMBER;
        requestHandler = owner.requestHandler(this);
        owner.joined(this);
    }

    private void handleMemberFrame(LinkChannel from, Frame frame) {
        switch (frame) {
            case Frame.Multicast message -> {
                if (!sendQueue.isEmpty() || !relay.multicast(satellite.nodeId(), message.message())) {
                    sendQueue.add(copy(message.message()));
                    sendQueueBytes += message.message().remaining();
                    if (!hasSentDatagram
                            || sendQueueBytes > READ_AHEAD_BYTES
                            || sendQueue.size() > READ_AHEAD_MESSAGES) {
                        from.setReading(false);
                    }
                }
            }
            case Frame.Datagram datagram -> {
                hasSentDatagram = true;
                relay.routeDatagram(satellite.nodeId(), datagram.message());
            }
            case Frame.Move _
            when departure == Departure.ASKED -> {
                departure = Departure.PAUSED;
                reportIfReadyToMove();
            }
            case Frame.Stay _
            when departure == Departure.ASKED -> {
                departure = Departure.NONE;
                owner.unableToMove(this, nextParentId);
            }
            case Frame.ResendState _ -> relay.resendState(satellite.nodeId());
            case Frame.Request request -> {
                SatelliteRequestHandler handler = requestHandler;
                if (handler != null) {
                    handler.handle(request);
                }
            }
            default -> from.close("it sent a frame that only a parent may send, or repeated its greeting");
        }
    }

    private static ByteBuffer copy(ByteBuffer message) {
        return ByteBuffer.allocate(message.remaining())
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(message.duplicate())
                .flip();
    }

    @Override
    public void keepaliveDue(LinkChannel idle) {
        if (idle.isDrained()) { // otherwise the keepalive would only wait after other frames
            enqueue(new Frame.Ping());
        }
    }

    @Override
    public void keepaliveReceived(LinkChannel from) {
        hasReceivedKeepalive = true;
    }

    @Override
    public void switched(LinkChannel renewed) {
        owner.switched(this);
    }

    @Override
    public void writable(LinkChannel drained) {
        if (outbox != null) {
            outbox.update();
        }
    }

    @Override
    public void closed(LinkChannel ended, String reason) {
        if (outbox != null) {
            outbox.closed();
        }
        isClosedOnPurpose |= departure == Departure.DEPARTED;
        end(Reason.NODEDOWN, departure == Departure.DEPARTED ? "it has left for another parent" : reason);
    }
}
