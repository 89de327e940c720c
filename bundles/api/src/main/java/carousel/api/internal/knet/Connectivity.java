package carousel.api.internal.knet;

import carousel.api.knet.ConnectivityView;
import carousel.api.knet.PeerKind;
import carousel.api.knet.Route;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Measures the paths to the peers, shares the results with them, and routes around broken paths (see {@code
 * bundles/knet/spec/knet-connectivity.md}). Call it only on the event loop. No method blocks or calls the listener.
 *
 * <p>A new link manager behaves like libknet until {@link #configure} enables these features. The default methods
 * return "nothing known", which is also the result for an unknown host.
 */
@ProviderType
public interface Connectivity {
    /** The connectivity of links without heartbeats, about which nothing is known. */
    Connectivity NONE = new Connectivity() {};

    /** The maximum length of a note: opaque bytes that {@link #publish} attaches to this node's reports. */
    int MAX_NOTE_BYTES = 128;

    /**
     * Applies the settings. If they turn probing, reports and relaying on or off, reachable peers are notified
     * immediately.
     */
    default void configure(ConnectivitySettings settings) {}

    /**
     * Pings all peers because a path may have failed. A peer that does not respond is then pinged every 100 ms. The
     * method can be called often: it pings a link at most every 100 ms, and less often in a large cluster.
     */
    default void probeAll() {}

    /** Returns whether a peer was last seen with probing, reports and relaying enabled, even if it is now silent. */
    default boolean isCapable(int hostId) {
        return false;
    }

    /** Returns the software that a peer was last seen with, even if it is now silent. */
    default PeerKind kind(int hostId) {
        return PeerKind.UNKNOWN;
    }

    /** Sets the user of the heartbeat, and announces to the peers that this node has one. Call it at most once. */
    default void setHeartbeatUser(HeartbeatUser user) {}

    /** Returns whether a peer was last seen with a {@link HeartbeatUser}, even if it is now silent. */
    default boolean hasHeartbeatUser(int hostId) {
        return false;
    }

    /** Pings a peer now, on the route that its data takes. The ping replaces the next regular one. */
    default void ping(int hostId) {}

    /** Returns how data is currently sent to a peer. */
    default Route route(int hostId) {
        return Route.NONE;
    }

    /**
     * Returns how long a peer has not answered pings on any path, not counting the time in which this node itself was
     * paused. The time is measured from the first ping after the last answered one. It is 0 if the latest ping was
     * answered, and about the round-trip time for a slow peer. While no link is up, a pong that exceeds the ping
     * timeout is no answer.
     */
    default long unansweredNanos(int hostId) {
        return 0;
    }

    /** Returns {@link #unansweredNanos} including the pauses of this node. */
    default long unansweredWallNanos(int hostId) {
        return 0;
    }

    /**
     * Returns how long a peer had been flapping when its current silence began, or until now if it is not silent. A peer
     * flaps from the start of an outage until libknet would have brought a link up again. Otherwise the result is 0.
     */
    default long earlierOutagesNanos(int hostId) {
        return 0;
    }

    /** Returns the time since a peer's last outage ended, or {@link Long#MAX_VALUE} if its process has had none. */
    default long sinceOutageNanos(int hostId) {
        return Long.MAX_VALUE;
    }

    /**
     * Returns the shortest of the last four round-trip times on the route in use, or 0 if none is known. It excludes the
     * time for which this node or a capable peer is known to have been waiting for a CPU.
     */
    default long roundTripNanos(int hostId) {
        return 0;
    }

    /**
     * Returns the share of the last 32 pings on the route in use that got no response, from 0 to 100. A loss of 30 % in
     * each direction gives 51. Pings after the newest answered one count as silence, so a pause of either node is
     * not loss. Neither is an outage of ten or more pings, once it has ended.
     */
    default int lossPercent(int hostId) {
        return 0;
    }

    /**
     * Returns whether a pong on the route in use was late or lost, and the route has not recovered since. Recovery takes
     * two timely pongs in a row, or ten after a loss.
     */
    default boolean isSuspect(int hostId) {
        return false;
    }

    /**
     * Returns whether the route in use keeps losing pings. Unlike {@link #lossPercent}, this includes a loss so heavy
     * that it looks like a series of outages. A single outage or a pause of either node is not enough.
     */
    default boolean isLossy(int hostId) {
        return false;
    }

    /** Returns the time since the event loop last ran over 200 ms late, or {@link Long#MAX_VALUE} if it never did. */
    default long sinceOwnPauseNanos() {
        return Long.MAX_VALUE;
    }

    /**
     * Returns the time since a planned change last kept this node from reaching a peer. The result is 0 from the change
     * until the peer responds again, and {@link Long#MAX_VALUE} if there was none. A planned change is the removal of a
     * provider on this node, or the closing of the last working link by either node.
     */
    default long sincePlannedOutageNanos(int hostId) {
        return Long.MAX_VALUE;
    }

    /**
     * Returns the age of the last report about a host from the peer {@code observerId}, or {@link Long#MAX_VALUE} if
     * none.
     */
    default long reportAgeNanos(int observerId, int hostId) {
        return Long.MAX_VALUE;
    }

    /** Returns the {@link #unansweredNanos} that the peer {@code observerId} last reported for a host, or 0 if none. */
    default long reportedUnansweredNanos(int observerId, int hostId) {
        return 0;
    }

    /**
     * Attaches opaque bytes (a note) to this node's reports. A changed note is sent within 200 ms and repeated.
     *
     * @param note the bytes between position and limit; they are copied, and the buffer is not modified
     * @throws IllegalArgumentException if the note is longer than {@link #MAX_NOTE_BYTES}
     */
    default void publish(ByteBuffer note) {}

    /** Sends the published note to all peers now, this many times, so that it also passes paths with heavy loss. */
    default void repeatNote(int copies) {}

    /**
     * Returns the note that a peer has passed to {@link #publish} since its process started. The buffer is read-only
     * and its content is not validated. It is empty if no note is known.
     */
    default ByteBuffer note(int hostId) {
        return ByteBuffer.allocate(0).asReadOnlyBuffer();
    }

    /** Returns how much longer a peer's last report was in the network than the one before it, or 0. */
    default long noteDelayNanos(int hostId) {
        return 0;
    }

    /** Returns the time since any report of a peer arrived, or {@link Long#MAX_VALUE} if none has. */
    default long noteAgeNanos(int hostId) {
        return Long.MAX_VALUE;
    }

    /** Returns an immutable snapshot of this node's measurements and its peers' reports. */
    default ConnectivityView view() {
        return ConnectivityView.NONE;
    }
}
