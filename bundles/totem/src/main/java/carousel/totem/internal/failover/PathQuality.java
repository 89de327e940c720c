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

    /** Time with bad paths is multiplied by this factor while a missing message blocks all deliveries. */
    private static final int STUCK_WEIGHT = 3;

    private final RingContext context;
    private final Peers peers;
    private long badNanos;

    /**
     * Like {@code badNanos}, the accumulated time with bad paths, but reset unless a majority reports no trouble
     * itself.
     */
    private long blamedNanos;

    private long blamedSinceNanos;
    private boolean areOthersDegraded;
    private boolean isBadNow;

    PathQuality(RingContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
    }

    /** Adds or subtracts the time since the previous check, depending on whether the paths are bad now. */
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

    /**
     * Returns whether a peer seems to have no path trouble of its own. A Corosync daemon cannot report any, so it
     * counts as fine unless a Carousel peer reports trouble.
     */
    private boolean mayBeFine(int nodeId) {
        return peers.isLegacy(nodeId) ? !areOthersDegraded : !peers.note(nodeId).isDegraded();
    }

    /** Returns whether the path to a member is silent or very lossy. A Corosync daemon may just be paused. */
    private boolean isInterrupted(int nodeId) {
        return context.members.contains(nodeId)
                && !peers.isLegacy(nodeId)
                && (peers.links().unansweredNanos(nodeId) > peers.timing().slowNanos()
                        || peers.links().lossPercent(nodeId) >= Peers.MAX_LOSS_PERCENT);
    }

    /** Returns the time with bad paths that triggers a quarantine. A single outage causes an eviction before that. */
    private long limitNanos() {
        return Math.max(
                peers.timing().evictionNanos() * 3 / 2, 3 * peers.timing().slowNanos());
    }

    void reset() {
        badNanos = 0;
        blamedNanos = 0;
        isBadNow = false;
    }

    /**
     * Returns whether a quarantine is near, so that {@link #isAtFault} needs fresh {@link RingNote}s from the peers.
     */
    boolean wantsNotes() {
        return blamedNanos > limitNanos() / 2;
    }

    boolean isBadNow() {
        return isBadNow;
    }

    /**
     * Returns whether this node recently paused or had bad paths, which may explain the bad paths that its peers see.
     */
    boolean isDegraded() {
        return badNanos > 0
                || peers.links().sinceOwnPauseNanos() < 3 * peers.timing().tokenNanos();
    }

    /** Returns whether this node's paths have been bad for too long while a majority reports no trouble. */
    boolean isAtFault() {
        if (blamedNanos < limitNanos()) {
            return false;
        }
        return peers.isMajority(
                peers.select(id -> mayBeFine(id) && (peers.isLegacy(id) ? peers.isSlow(id) : confirmsMajority(id))));
    }

    /** Returns whether a peer reports a majority ring. Ignores reports that may predate a cluster-wide fault. */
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
