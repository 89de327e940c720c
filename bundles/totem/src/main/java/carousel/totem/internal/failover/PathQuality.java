package carousel.totem.internal.failover;

import carousel.api.totem.QuarantinedNode.Reason;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;

/**
 * Detects that this node delays the ring without being evicted. It adds up the time during which its paths to a
 * majority are slow, lossy or interrupted. Healthy time reduces that sum at a tenth of the rate.
 */
final class PathQuality {
    private static final int RECOVERY_DIVISOR = 10;

    /** Time counts this much more while no member can deliver anything. */
    private static final int STUCK_WEIGHT = 3;

    private final RingContext context;
    private final Peers peers;
    private long badNanos;

    /** The part of that time since a majority last reported trouble of its own. */
    private long blamedNanos;

    private long blamedSinceNanos;
    private boolean areOthersDegraded;
    private boolean isBadNow;

    PathQuality(RingContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
    }

    /** Accounts for the time since the previous check, during which this node was running. */
    void update(long elapsedNanos) {
        boolean wasPaused = peers.links().sinceOwnPauseNanos() < peers.timing().responsiveNanos();
        isBadNow = !wasPaused && peers.isMajority(peers.select(id -> peers.isSlow(id) || isInterrupted(id)));
        long changeNanos = isBadNow
                ? elapsedNanos * (peers.isMessageStuck() ? STUCK_WEIGHT : 1)
                : -elapsedNanos / RECOVERY_DIVISOR;
        badNanos = bounded(badNanos + changeNanos);
        areOthersDegraded = !peers.select(id -> peers.isReachable(id)
                        && (peers.note(id).isDegraded() || peers.note(id).quarantine() == Reason.SLOW))
                .isEmpty();
        if (blamedNanos == 0) {
            blamedSinceNanos = context.loop.nanoTime();
        }
        blamedNanos = peers.isMajority(peers.select(this::mayBeFine)) ? bounded(blamedNanos + changeNanos) : 0;
    }

    private long bounded(long nanos) {
        return Math.max(0, Math.min(nanos, limitNanos() + peers.timing().responsiveNanos()));
    }

    /** A daemon reports nothing. It counts as fine unless other Carousel nodes have the same trouble as this one. */
    private boolean mayBeFine(int nodeId) {
        return peers.isLegacy(nodeId) ? !areOthersDegraded : !peers.note(nodeId).isDegraded();
    }

    /** A silent daemon does not count, because it cannot report that it was merely paused. */
    private boolean isInterrupted(int nodeId) {
        return context.members.contains(nodeId)
                && !peers.isLegacy(nodeId)
                && (peers.links().unansweredNanos(nodeId) > peers.timing().slowNanos()
                        || peers.links().lossPercent(nodeId) >= Peers.MAX_LOSS_PERCENT);
    }

    /** Longer than any single outage that does not end in an eviction. */
    private long limitNanos() {
        return Math.max(
                peers.timing().evictionNanos() * 3 / 2, 3 * peers.timing().slowNanos());
    }

    void reset() {
        badNanos = 0;
        blamedNanos = 0;
        isBadNow = false;
    }

    /** Returns whether a verdict is near, for which {@link #isAtFault} needs current notes. */
    boolean wantsNotes() {
        return blamedNanos > limitNanos() / 2;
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
        if (blamedNanos < limitNanos()) {
            return false;
        }
        return peers.isMajority(
                peers.select(id -> mayBeFine(id) && (peers.isLegacy(id) ? peers.isSlow(id) : confirmsMajority(id))));
    }

    /** Ignores notes that may have been written before a fault that affects all nodes. */
    private boolean confirmsMajority(int nodeId) {
        long maxAgeNanos = context.loop.nanoTime()
                - blamedSinceNanos
                - peers.timing().responsiveNanos()
                - peers.links().roundTripNanos(nodeId);
        return peers.isReachable(nodeId)
                && peers.links().noteAgeNanos(nodeId) < maxAgeNanos
                && peers.note(nodeId).hasMajority();
    }

    /** Returns whether the paths are slow or lossy now, as opposed to repeatedly interrupted. */
    boolean isSlow() {
        return !peers.select(peers::isSlow).isEmpty();
    }

    /** Describes the bad paths for the log. */
    String evidence() {
        NodeSet slow = peers.select(peers::isSlow);
        if (slow.isEmpty()) {
            return "its paths to the majority were interrupted repeatedly, for more than "
                    + FaultLog.seconds(blamedNanos) + " in total";
        }
        return "its paths to " + FaultLog.nodes(slow) + " delay the ring (to node "
                + Integer.toUnsignedString(slow.get(0)) + ": " + peers.describePath(slow.get(0)) + ")";
    }
}
