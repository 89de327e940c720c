package carousel.totem.internal.failover;

import carousel.api.knet.NodeReport;
import carousel.api.totem.QuarantinedNode.Reason;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.concurrent.TimeUnit;

/**
 * Detects that this node's network paths are bad enough to slow the ring, but not bad enough to get it evicted
 * (protocol rule Q-2). It adds up the time during which the paths to a majority are slow, lossy or interrupted. Every
 * ten seconds of healthy paths subtract one second.
 */
final class PathQuality {
    private static final int RECOVERY_DIVISOR = 10;

    /**
     * Time with bad paths is multiplied by this factor while a missing message or repeated interruptions block all
     * deliveries.
     */
    private static final int BLOCKED_WEIGHT = 3;

    private final RingContext context;
    private final Peers peers;
    private final Interruptions interruptions;
    private long badNanos;

    /**
     * The accumulated time with bad paths for which this node is to blame. It returns to 0 whenever fewer than a
     * majority of the nodes report healthy paths of their own.
     */
    private long blamedNanos;

    private long blamedSinceNanos;
    private boolean areOthersDegraded;
    private boolean isBadNow;

    PathQuality(RingContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
        interruptions = new Interruptions(context, peers);
    }

    /** Updates the accumulated time with bad paths: it grows if the paths are bad now, and otherwise shrinks. */
    void update(long elapsedNanos) {
        boolean wasPaused = peers.links().sinceOwnPauseNanos() < peers.timing().responsiveNanos();
        interruptions.update();
        boolean isBlocked = peers.isMessageStuck() || interruptions.isAnyRepeated();
        isBadNow = !wasPaused && peers.isMajority(peers.select(this::isBad));
        long changeNanos =
                isBadNow ? elapsedNanos * (isBlocked ? BLOCKED_WEIGHT : 1) : -elapsedNanos / RECOVERY_DIVISOR;
        badNanos = bounded(badNanos + changeNanos);
        if (!isBadNow && blamedNanos == 0) {
            return; // Nothing can be blamed on this node, so the peers' notes need not be read.
        }
        areOthersDegraded = !peers.select(id -> peers.isReachable(id)
                        && (peers.note(id).isDegraded() || peers.note(id).quarantine() == Reason.SLOW))
                .isEmpty();
        if (blamedNanos == 0) {
            blamedSinceNanos = context.loop.nanoTime();
        }
        blamedNanos = peers.isMajority(peers.select(this::mayBeFine)) ? bounded(blamedNanos + changeNanos) : 0;
    }

    private boolean isBad(int nodeId) {
        return (peers.isSlow(nodeId) || interruptions.isInterrupted(nodeId)) && !peers.hadPlannedOutage(nodeId);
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

    /**
     * Returns the accumulated time with bad paths that triggers a quarantine. It exceeds the eviction time, so a single
     * long outage leads to an eviction instead.
     */
    private long limitNanos() {
        return Math.max(
                peers.timing().evictionNanos() * 3 / 2, 3 * peers.timing().slowNanos());
    }

    void reset() {
        badNanos = 0;
        blamedNanos = 0;
        isBadNow = false;
        interruptions.clear();
    }

    /**
     * Returns whether this node is close to quarantining itself. {@link #isAtFault} then needs fresh {@link RingNote}s
     * from the peers.
     */
    boolean wantsNotes() {
        return blamedNanos > limitNanos() / 2;
    }

    boolean isBadNow() {
        return isBadNow;
    }

    /**
     * Returns whether this node recently paused, had bad paths or was cut off by a planned change, which may explain the
     * bad paths that its peers see.
     */
    boolean isDegraded() {
        return badNanos > 0
                || peers.links().sinceOwnPauseNanos() < peers.timing().pauseMemoryNanos()
                || peers.isMajorityWithSelf(peers.select(id -> peers.isReachable(id) && peers.hadPlannedOutage(id)));
    }

    /** Returns whether this node's paths have been bad for too long while a majority reports no trouble. */
    boolean isAtFault() {
        if (blamedNanos < limitNanos()) {
            return false;
        }
        NodeSet paused = recentlyPaused();
        return peers.isMajority(peers.select(id -> mayBeFine(id)
                && !paused.contains(id)
                && (peers.isLegacy(id) ? peers.isSlow(id) : confirmsMajority(id))));
    }

    /**
     * Returns the nodes whose link layer reports a recent pause. Their notes are not enough, because the first report
     * after a pause still carries the note from before it.
     */
    private NodeSet recentlyPaused() {
        NodeSet paused = new NodeSet();
        for (NodeReport report : peers.links().view().reports()) {
            if (report.pauseCount() > 0
                    && TimeUnit.MILLISECONDS.toNanos(report.lastPauseAgeMillis())
                            < peers.timing().pauseMemoryNanos()) {
                paused.add(report.nodeId());
            }
        }
        return paused;
    }

    /**
     * Returns whether a peer reports that its ring has a majority. A report counts only if it was sent well after this
     * node's paths went bad, because the fault may affect the whole cluster. The peer need not respond to probes: under
     * extreme loss, reports still arrive when hardly any round trip succeeds.
     */
    private boolean confirmsMajority(int nodeId) {
        long maxAgeNanos = context.loop.nanoTime()
                - blamedSinceNanos
                - peers.timing().responsiveNanos()
                - peers.links().roundTripNanos(nodeId);
        return peers.links().noteAgeNanos(nodeId) < maxAgeNanos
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
