package carousel.totem.internal.failover;

import carousel.api.internal.knet.Connectivity;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects that this node's network paths block delivery, although they pass enough probes to prevent its eviction
 * (protocol rule Q-1). Only an unbroken period counts, so past trouble never costs a node its membership.
 */
final class PathQuality {
    private final RingContext context;
    private final PeerMeasurements peers;

    /** The members, or the candidates while a ring forms. */
    private final NodeSet ring = new NodeSet();

    /** Whether the ring has stalled or missed a message since it last delivered normally. */
    private boolean isBlocked;

    private int deliveredWhenBlocked;
    private boolean wasVisitedWhileBlocked;

    /** When each path was last seen with heavy loss while delivery was blocked, by node id. */
    private final Map<Integer, Long> lossyNanos = new HashMap<>();

    private boolean isMessageStuck;
    private boolean isBlamed;
    private long blamedSinceNanos;

    /** Since when no other member's silence has explained the blocked delivery. */
    private long onlyCauseSinceNanos;

    private boolean isBadNow;

    PathQuality(RingContext context, PeerMeasurements peers) {
        this.context = context;
        this.peers = peers;
    }

    /** Records that the ring delivers normally, or that this node has left it. */
    void reset() {
        isBlocked = false;
        isBlamed = false;
        wasVisitedWhileBlocked = false;
        lossyNanos.clear();
    }

    /**
     * Records a token visit at which no message is missing. Under heavy loss, the token can arrive once and be lost again
     * before it reaches a waiting sender. Only a delivery or a whole rotation then ends the blocked period.
     */
    void visited() {
        if (isBlocked
                && (wasVisitedWhileBlocked
                        || context.highDelivered != deliveredWhenBlocked
                        || !peers.isMajority(peers.select(ring, this::wasJustLossy)))) {
            reset();
        }
        wasVisitedWhileBlocked = isBlocked;
    }

    /** Leaves a pause of this node out of the time for which its paths are blamed, since the pause blocked the ring. */
    void paused(long pauseNanos) {
        blamedSinceNanos += pauseNanos;
    }

    /**
     * Samples the paths.
     *
     * @param isBlockedNow whether the token is late, a ring is forming or a message stays missing
     * @param isStuck whether a message stays missing despite retransmissions, and this node's paths may be the cause
     * @param candidates the nodes that the ring still waits for
     */
    void update(boolean isBlockedNow, boolean isStuck, NodeSet candidates) {
        ring.setTo(candidates);
        isMessageStuck = isStuck;
        if (!isBlocked) {
            deliveredWhenBlocked = context.highDelivered;
        }
        isBlocked |= isBlockedNow;
        if (isBlamed) {
            peers.select(ring, id -> peers.links().isLossy(id) && peers.hasHeavyLoss(id))
                    .toList()
                    .forEach(id -> lossyNanos.put(id, context.loop.nanoTime()));
        }
        isBadNow = peers.isMajority(peers.select(ring, this::isBad));
        boolean wasBlamed = isBlamed;
        isBlamed = isBlocked
                && isBadNow
                && peers.links().sinceOwnPauseNanos() >= peers.timing().responsiveNanos();
        if (!wasBlamed) {
            blamedSinceNanos = context.loop.nanoTime();
        }
        if (!wasBlamed || (isBlamed && isAnotherMemberSilent())) {
            onlyCauseSinceNanos = context.loop.nanoTime();
        }
    }

    private boolean isBad(int nodeId) {
        return (peers.links().isSuspect(nodeId) || peers.isSlow(nodeId) || wasJustLossy(nodeId))
                && !peers.hadPlannedOutage(nodeId);
    }

    /**
     * Returns whether another member's silence would block delivery by itself. That ends when its eviction is due and a
     * majority remains without both nodes, because the eviction then waits only for this node (protocol rule U-2).
     */
    private boolean isAnotherMemberSilent() {
        NodeSet silent = silentFor(peers.timing().responsiveNanos());
        return !silent.isEmpty()
                && !(silentFor(peers.timing().silenceNanos()).containsAll(silent)
                        && peers.isMajority(peers.select(ring, id -> !silent.contains(id))));
    }

    /** Returns the unresponsive members that a third one with good paths reports as silent for this long. */
    private NodeSet silentFor(long silenceNanos) {
        Connectivity links = peers.links();
        long maxAgeNanos = peers.timing().responsiveNanos();
        NodeSet observers = peers.select(ring, id -> !peers.note(id).isDegraded());
        return peers.select(
                ring,
                id -> !peers.isResponsive(id)
                        && !observers.allMatch(observer -> links.reportAgeNanos(observer, id) >= maxAgeNanos
                                || links.reportedUnansweredNanos(observer, id) < silenceNanos));
    }

    /** Returns whether the paths to a majority are late, lossy or slow. */
    boolean isBadNow() {
        return isBadNow;
    }

    /**
     * Returns whether this node's paths have blocked delivery for longer than an interruption may last, and the other
     * members would be a majority with good paths. Pongs that are merely late do not count, because their senders may
     * only be paused.
     */
    boolean isAtFault() {
        return isBlamed
                && context.loop.nanoTime() - blamedSinceNanos >= peers.timing().interruptionNanos()
                && context.loop.nanoTime() - onlyCauseSinceNanos
                        >= peers.timing().responsiveNanos()
                && !peers.select(ring, this::isLossyOrSlow).isEmpty()
                && peers.isMajority(
                        peers.select(ring, id -> isBroken(id) && !peers.note(id).isDegraded()));
    }

    /** A little loss is enough to keep a long message from arriving, but only heavy loss stops the token. */
    private boolean isLossyOrSlow(int nodeId) {
        boolean isEnough = isMessageStuck
                || !peers.isHealthy(nodeId)
                || peers.links().unansweredNanos(nodeId) > peers.timing().lateNanos();
        return (peers.links().isLossy(nodeId) && isEnough) || peers.isSlow(nodeId);
    }

    /** Under heavy loss, some paths pass no pong at all. */
    private boolean isBroken(int nodeId) {
        return isLossyOrSlow(nodeId)
                || wasJustLossy(nodeId)
                || peers.links().unansweredNanos(nodeId) >= peers.timing().silenceNanos();
    }

    /** One pong or a new relay makes a lossy path look good for a moment, so the paths seldom all look bad together. */
    private boolean wasJustLossy(int nodeId) {
        Long seenNanos = lossyNanos.get(nodeId);
        return seenNanos != null
                && context.loop.nanoTime() - seenNanos < peers.timing().responsiveNanos();
    }

    /** Describes the bad paths for the log. */
    String evidence() {
        NodeSet bad = peers.select(ring, this::isBroken);
        return "its paths to " + FaultLog.nodes(bad) + " have blocked delivery for "
                + FaultLog.seconds(context.loop.nanoTime() - blamedSinceNanos) + " (to node "
                + Integer.toUnsignedString(bad.get(0)) + ": " + peers.describePath(bad.get(0)) + ")";
    }
}
