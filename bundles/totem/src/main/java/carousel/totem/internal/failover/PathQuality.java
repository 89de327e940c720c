package carousel.totem.internal.failover;

import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;

/**
 * Detects that this node delays the ring without being evicted. It adds up the time during which its paths to a
 * majority are slow, lossy or interrupted. Healthy time reduces that sum at a tenth of the rate.
 */
final class PathQuality {
    private static final int RECOVERY_DIVISOR = 10;

    private final RingContext context;
    private final Peers peers;
    private long badNanos;
    private long degradedSinceNanos;
    private boolean isBadNow;

    PathQuality(RingContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
    }

    /** Accounts for the time since the previous check, during which this node was running. */
    void update(long elapsedNanos) {
        boolean wasPaused = peers.links().sinceOwnPauseNanos() < peers.timing().responsiveNanos();
        isBadNow = !wasPaused && peers.isMajority(peers.select(id -> peers.isSlow(id) || isInterrupted(id)));
        if (isBadNow && badNanos == 0) {
            degradedSinceNanos = context.loop.nanoTime();
        }
        badNanos = isBadNow
                ? Math.min(
                        badNanos + elapsedNanos, limitNanos() + peers.timing().responsiveNanos())
                : Math.max(0, badNanos - elapsedNanos / RECOVERY_DIVISOR);
    }

    /** A silent daemon does not count, because it cannot report that it was merely paused. */
    private boolean isInterrupted(int nodeId) {
        return context.members.contains(nodeId)
                && !peers.isLegacy(nodeId)
                && peers.links().unansweredNanos(nodeId) > peers.timing().slowNanos();
    }

    /** Longer than any single outage that does not end in an eviction. */
    private long limitNanos() {
        return Math.max(
                peers.timing().evictionNanos() * 3 / 2, 3 * peers.timing().slowNanos());
    }

    void reset() {
        badNanos = 0;
        isBadNow = false;
    }

    boolean isBadNow() {
        return isBadNow;
    }

    /** Returns whether this node's own trouble may explain why its peers see bad paths. */
    boolean isDegraded() {
        return badNanos > 0
                || peers.links().sinceOwnPauseNanos() < 3 * peers.timing().tokenNanos();
    }

    /** Returns whether the limit is exceeded and a majority has no such problem, so that the fault is at this node. */
    boolean isAtFault() {
        if (badNanos < limitNanos()) {
            return false;
        }
        // Older notes may date from before a fault that affects all nodes.
        long maxAgeNanos =
                context.loop.nanoTime() - degradedSinceNanos - peers.timing().tokenNanos();
        return peers.isMajority(peers.select(id -> peers.isLegacy(id)
                ? peers.isSlow(id)
                : peers.isReachable(id) && peers.links().noteAgeNanos(id) < maxAgeNanos && isFine(peers.note(id))));
    }

    private static boolean isFine(RingNote note) {
        return note.hasMajority() && !note.isDegraded();
    }

    /** Returns whether the paths are slow or lossy now, as opposed to repeatedly interrupted. */
    boolean isSlow() {
        return !peers.select(peers::isSlow).isEmpty();
    }

    /** Describes the bad paths for the log. */
    String evidence() {
        NodeSet slow = peers.select(peers::isSlow);
        if (slow.isEmpty()) {
            return "its paths to the majority were interrupted repeatedly, for more than " + FaultLog.seconds(badNanos)
                    + " in total";
        }
        return "its paths to " + FaultLog.nodes(slow) + " delay the ring (to node "
                + Integer.toUnsignedString(slow.get(0)) + ": " + peers.describePath(slow.get(0)) + ")";
    }
}
