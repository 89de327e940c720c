package carousel.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.ParentStatus;
import carousel.api.internal.config.AddressText;
import carousel.common.log.Futures;
import carousel.satellite.link.Call;
import carousel.satellite.link.ChangeList;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.MessageList;
import carousel.satellite.link.Result;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The satellite's connection to its current parent, shared by all its services. Use it on the event loop only unless a
 * method is marked as thread-safe.
 */
final class ParentLink {
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /** Receives the parent's events, on the event loop. */
    interface Listener {
        /**
         * Signals that a parent is connected and accepts requests. At the end of a planned move, it is called without
         * {@link #parentDisconnected}, and names the previous parent if the move was abandoned.
         */
        default void parentConnected(int parentId) {}

        /** Handles a frame about quorum, membership or a tracked key, or a datagram. */
        default void frameReceived(Frame frame) {}

        /** Signals that the satellite has lost its parent. */
        default void parentDisconnected() {}
    }

    /** The parent's address, and the ring members that this satellite can reach through that parent. */
    record Route(String parentAddress, List<Integer> members) {
        static final Route NONE = new Route("", List.of());
    }

    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    private final Map<Integer, CompletableFuture<Result>> requests = new HashMap<>();

    /** It may wrap around, because a request ends within seconds, and numbers are only compared for equality. */
    int lastRequest;

    private @Nullable SatelliteRing ring;
    private @Nullable LinkChannel channel;
    private boolean quorate;
    private boolean supportsDatagrams = true;
    private boolean hasParentsRing;
    private boolean isHandlingResponse;

    /** Null unless a planned move is in progress. */
    private @Nullable HeldFrames held;

    private @Nullable Frame lastQuorum;

    /** Whether the satellite has moved, and the new parent has not reported its quorum yet. */
    private boolean expectsSameQuorum;

    /** This satellite's node id. Set on the event loop, read by any thread. */
    private volatile int nodeId;

    /** The parent's node id, or 0 without a parent. Set on the event loop, read by any thread. */
    private volatile int parentId;

    /** The parent's address and the members of its ring. Set on the event loop, read by any thread. */
    private volatile Route route = Route.NONE;

    /** Set on the event loop, read by any thread. */
    private volatile ParentStatus status = new ParentStatus(
            0, "", "it has not loaded a usable key, join secret or certificate; \"carousel check\" names the mistake");

    /** Returns the parent, or the latest reason for having none. Thread-safe. */
    ParentStatus status() {
        return status;
    }

    /** Notes why the satellite has no parent. Does nothing while it has one. */
    void explainAbsence(String reason) {
        if (channel == null) {
            status = new ParentStatus(0, "", reason);
        }
    }

    /** Thread-safe. */
    void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Thread-safe. */
    void removeListener(Listener listener) {
        listeners.remove(listener);
    }

    /** Attaches the satellite's ring when the node starts. */
    void attach(SatelliteRing newRing) {
        ring = newRing;
        nodeId = newRing.nodeId();
    }

    /** Returns this satellite's id. Thread-safe. */
    int nodeId() {
        return nodeId;
    }

    /** Returns the ring, or null while the node is not running. */
    @Nullable
    SatelliteRing ring() {
        return ring;
    }

    boolean isConnected() {
        return channel != null;
    }

    /** Returns the parent's node id, or 0 without a parent. Thread-safe. */
    int parentId() {
        return parentId;
    }

    /** Returns the parent's address and the members of its ring. Thread-safe. */
    Route route() {
        return route;
    }

    boolean isQuorate() {
        return quorate;
    }

    boolean isWritable() {
        return channel != null && (held == null ? channel.isWritable() : !held.isFull());
    }

    /** Returns whether a planned move is in progress, so that a new request would wait for the next parent. */
    boolean isMoving() {
        return held != null;
    }

    void send(Frame frame) {
        // A request that follows from a response belongs to the same parent, because each has a cmap of its own.
        if (held != null && !(isHandlingResponse && frame instanceof Frame.Request)) {
            held.add(frame);
        } else if (channel != null) {
            channel.send(frame);
        }
    }

    /** Returns whether the current or last parent routes datagrams, or true before the first parent. */
    boolean supportsDatagrams() {
        return supportsDatagrams;
    }

    void sendDatagram(ByteBuffer datagram) {
        if (channel != null && supportsDatagrams) {
            channel.sendDatagram(datagram);
        }
    }

    /**
     * Sends a request to the parent. The future fails with TRY_AGAIN if there is no parent, or if it disconnects before
     * it responds. To abandon the request, complete the future on the event loop.
     */
    CompletableFuture<Result> request(Call call) {
        if (channel == null) {
            return CompletableFuture.failedFuture(noParent());
        }
        CompletableFuture<Result> result = new CompletableFuture<>();
        int number = ++lastRequest;
        requests.put(number, result);
        Futures.whenDone(result, LOG, "Removing a request", (response, failure) -> requests.remove(number));
        send(new Frame.Request(number, call));
        return result;
    }

    private static CorosyncException noParent() {
        return new CorosyncException(CorosyncStatus.TRY_AGAIN, "The satellite has no parent; try again.");
    }

    // ---- called by ParentAcceptor

    /** Makes the peer of an accepted connection the parent, and disconnects the previous parent. */
    void replaceWith(LinkChannel accepted, Frame.ParentHello hello) {
        int newParentId = hello.parentId();
        LinkChannel before = channel;
        if (before != null) {
            end("node " + Integer.toUnsignedString(newParentId) + " is the new parent");
            before.close("the satellite switched to another parent");
        }
        quorate = hello.quorate();
        hasParentsRing = false;
        use(accepted, hello, hello.members());
        if (ring != null) {
            ring.parentConnected();
        }
        listeners.forEach(listener -> listener.parentConnected(newParentId));
    }

    private void use(LinkChannel accepted, Frame.ParentHello hello, List<Integer> members) {
        channel = accepted;
        parentId = hello.parentId();
        supportsDatagrams = hello.version() >= Frame.DATAGRAM_VERSION;
        InetAddress host = accepted.host();
        route = new Route(host == null ? "" : AddressText.of(host), members);
        status = new ParentStatus(parentId, route.parentAddress(), "");
        LOG.info("Connected to the parent, node {} at {}", Integer.toUnsignedString(parentId), accepted.address());
    }

    /** Keeps new frames back for a planned move, until {@link #resume} or {@link #continueWith}. */
    void pause() {
        held = new HeldFrames();
    }

    /** Returns whether the parent has admitted the paused satellite, and has responded to all its requests. */
    boolean isSettled() {
        return hasParentsRing && held != null && held.hasAllRequests(requests.keySet());
    }

    /** Completes a planned move. The new parent continues exactly where the previous one has stopped. */
    void continueWith(LinkChannel next, Frame.ParentHello hello) {
        LinkChannel before = Objects.requireNonNull(channel);
        next.setStandingBy(false);
        next.setIdleTimeout(before.idleTimeoutMillis());
        use(next, hello, route.members());
        before.close("the satellite has moved to another parent");
        expectsSameQuorum = true;
        resume();
    }

    /** Sends the frames that were kept back to the present parent. */
    void resume() {
        HeldFrames frames = Objects.requireNonNull(held);
        held = null;
        frames.forEach(this::send);
        writable();
        if (channel != null) {
            listeners.forEach(listener -> listener.parentConnected(parentId));
        }
    }

    boolean isCurrent(LinkChannel other) {
        return other.equals(channel);
    }

    void received(Frame frame) {
        SatelliteRing present = ring;
        if (frame instanceof Frame.Ring next) {
            route = new Route(route.parentAddress(), next.members());
        }
        hasParentsRing |= frame instanceof Frame.RingDone;
        switch (frame) {
            case Frame.Delivered _, Frame.Ring _, Frame.RingDone _ -> {
                if (present != null) {
                    present.received(frame);
                }
            }
            case Frame.Changes changes -> ChangeList.forEach(changes, this::received);
            case Frame.Messages messages -> MessageList.forEach(messages, this::received);
            case Frame.Response response -> {
                CompletableFuture<Result> pending = requests.remove(response.number());
                if (pending != null) {
                    isHandlingResponse = true;
                    pending.complete(response.result());
                    isHandlingResponse = false;
                }
            }
            case Frame.Quorum quorum -> {
                boolean isRepeated = expectsSameQuorum && quorum.equals(lastQuorum);
                expectsSameQuorum = false;
                lastQuorum = quorum;
                quorate = quorum.state().quorate();
                if (!isRepeated) {
                    listeners.forEach(listener -> listener.frameReceived(frame));
                }
            }
            default -> listeners.forEach(listener -> listener.frameReceived(frame));
        }
    }

    void writable() {
        if (ring != null) {
            ring.parentWritable();
        }
    }

    void end(String reason) {
        LOG.warn("Disconnected from the parent, node {}: {}", Integer.toUnsignedString(parentId), reason);
        channel = null;
        held = null;
        lastQuorum = null;
        explainAbsence("its connection to node " + Integer.toUnsignedString(parentId) + " ended (" + reason
                + "), and no parent has connected since");
        parentId = 0;
        route = Route.NONE;
        quorate = false;
        List<CompletableFuture<Result>> unanswered = List.copyOf(requests.values());
        requests.clear();
        unanswered.forEach(pending -> pending.completeExceptionally(noParent()));
        if (ring != null) {
            ring.parentDisconnected();
        }
        listeners.forEach(Listener::parentDisconnected);
    }

    /** Stops using the parent immediately, and sends it the reason. */
    void disconnect(String reason) {
        LinkChannel present = channel;
        if (present != null) {
            end(reason);
            present.reject(reason);
        }
    }

    /** Closes the connection when the node stops. */
    void close(String reason) {
        ring = null;
        if (channel != null) {
            channel.close(reason);
        }
    }
}
