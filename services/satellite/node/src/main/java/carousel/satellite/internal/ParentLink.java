package carousel.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.config.AddressText;
import carousel.satellite.link.Call;
import carousel.satellite.link.Frame;
import carousel.satellite.link.LinkChannel;
import carousel.satellite.link.Result;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parent, while there is one, for all parts of the satellite. On the loop only, but where it says otherwise. */
final class ParentLink {
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /** Told of the parent, on the loop. */
    interface Listener {
        /** A parent is there and answers. */
        default void parentConnected(int parentId) {}

        /** What the parent says of quorum and keys. */
        default void frameReceived(Frame frame) {}

        /** There is none any more. */
        default void parentDisconnected() {}
    }

    /**
     * The nodes that the satellite reaches.
     *
     * @param parentAddress the address of the parent, through which it reaches all of them
     * @param members the members of the parent's ring
     */
    record Route(String parentAddress, List<Integer> members) {
        static final Route NONE = new Route("", List.of());
    }

    /** Changed by any thread. */
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    private final Map<Integer, CompletableFuture<Result>> requests = new HashMap<>();
    private int lastRequest;
    private @Nullable SatelliteRing ring;
    private @Nullable LinkChannel channel;
    /** Whether the parent may go on, by its own word. */
    private boolean quorate;

    /** Set on the loop, read by any thread. */
    private volatile int nodeId;

    /** Set on the loop, read by any thread; 0 without a parent. */
    private volatile int parentId;

    /** Set on the loop, read by any thread. */
    private volatile Route route = Route.NONE;

    /** From any thread. */
    void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** From any thread. */
    void removeListener(Listener listener) {
        listeners.remove(listener);
    }

    /** The node's ring has started. */
    void attach(SatelliteRing newRing) {
        ring = newRing;
        nodeId = newRing.nodeId();
    }

    /** This satellite's id; from any thread. */
    int nodeId() {
        return nodeId;
    }

    /** The ring, null while no node runs. */
    @Nullable
    SatelliteRing ring() {
        return ring;
    }

    boolean isConnected() {
        return channel != null;
    }

    /** The parent's node id, 0 without one; from any thread. */
    int parentId() {
        return parentId;
    }

    /** From any thread. */
    Route route() {
        return route;
    }

    /** Whether there is a parent that may go on. */
    boolean isQuorate() {
        return quorate;
    }

    boolean isWritable() {
        LinkChannel present = channel;
        return present != null && present.isWritable();
    }

    void send(Frame frame) {
        LinkChannel present = channel;
        if (present != null) {
            present.send(frame);
        }
    }

    /**
     * Asks the parent; the result fails with TRY_AGAIN when there is none, or it goes before it answers. To give up, the
     * caller completes the result on the loop.
     */
    CompletableFuture<Result> request(Call call) {
        if (channel == null) {
            return CompletableFuture.failedFuture(noParent());
        }
        CompletableFuture<Result> result = new CompletableFuture<>();
        int number = ++lastRequest;
        requests.put(number, result);
        var unused = result.whenComplete((response, failure) -> requests.remove(number));
        send(new Frame.Request(number, call));
        return result;
    }

    private static CorosyncException noParent() {
        return new CorosyncException(CorosyncStatus.TRY_AGAIN, "The satellite has no parent; try again.");
    }

    // ---- from the door

    /** A connection has a parent at its other end, which takes the place of the one before. */
    void replaceWith(LinkChannel accepted, Frame.ParentHello hello) {
        int newParentId = hello.parentId();
        LinkChannel before = channel;
        if (before != null) {
            end("node " + Integer.toUnsignedString(newParentId) + " takes its place");
            before.close("another parent took its place");
        }
        channel = accepted;
        parentId = newParentId;
        quorate = hello.quorate();
        InetAddress host = accepted.host();
        route = new Route(host == null ? "" : AddressText.of(host), hello.members());
        LOG.info("The parent is node {} at {}", Integer.toUnsignedString(newParentId), accepted.address());
        SatelliteRing present = ring;
        if (present != null) {
            present.parentConnected();
        }
        listeners.forEach(listener -> listener.parentConnected(newParentId));
    }

    boolean isCurrent(LinkChannel other) {
        return other.equals(channel);
    }

    void received(Frame frame) {
        SatelliteRing present = ring;
        if (frame instanceof Frame.Ring next) {
            route = new Route(route.parentAddress(), next.members());
        }
        if (frame instanceof Frame.Delivered || frame instanceof Frame.Ring || frame instanceof Frame.RingDone) {
            if (present != null) {
                present.received(frame);
            }
        } else if (frame instanceof Frame.Response response) {
            CompletableFuture<Result> pending = requests.remove(response.number());
            if (pending != null) {
                pending.complete(response.result());
            }
        } else {
            if (frame instanceof Frame.Quorum quorum) {
                quorate = quorum.state().quorate();
            }
            listeners.forEach(listener -> listener.frameReceived(frame));
        }
    }

    void writable() {
        SatelliteRing present = ring;
        if (present != null) {
            present.parentWritable();
        }
    }

    void end(String reason) {
        LOG.warn("The parent, node {}, is gone: {}", Integer.toUnsignedString(parentId), reason);
        channel = null;
        parentId = 0;
        route = Route.NONE;
        quorate = false;
        List<CompletableFuture<Result>> unanswered = List.copyOf(requests.values());
        requests.clear();
        unanswered.forEach(pending -> pending.completeExceptionally(noParent()));
        SatelliteRing present = ring;
        if (present != null) {
            present.parentDisconnected();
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

    /** The node stops. */
    void close(String reason) {
        ring = null;
        LinkChannel present = channel;
        if (present != null) {
            present.close(reason);
        }
    }
}
