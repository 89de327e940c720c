package carousel.totem.internal.failover;

import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Gives more time to members that have not agreed by the consensus timeout, because they may only be overloaded
 * (protocol rule U-10).
 */
public final class LateMembers {
    /** How many further rounds a member gets to agree while it still answers probes. */
    private static final int EXTRA_ROUNDS = 2;

    private final RingContext context;
    private final PeerMeasurements peers;
    private final FailureDetector detector;
    private final DetectionMode mode;

    /** How many rounds each candidate has missed since the last commit, by node id. */
    private final Map<Integer, Integer> missedRounds = new HashMap<>();

    /** The members that got a further round at the last consensus timeout. */
    private final NodeSet spared = new NodeSet();

    LateMembers(RingContext context, PeerMeasurements peers, FailureDetector detector, DetectionMode mode) {
        this.context = context;
        this.peers = peers;
        this.detector = detector;
        this.mode = mode;
    }

    /** Records a consensus timeout, and returns the candidates that have not agreed and get no further round. */
    public NodeSet roundEnded(NodeSet candidates, NodeSet agreed) {
        NodeSet missing = new NodeSet();
        missing.setToDifference(candidates, agreed);
        // A pause of one node also holds up the members that have committed a ring with it, and they send no joins.
        boolean isHeldUp = hasPausedInRound()
                || !peers.select(missing, this::isBrieflySilent).isEmpty();
        NodeSet failed = new NodeSet();
        for (int nodeId : missing.toList()) {
            boolean isExcused = isHeldUp && detector.isWithinEvictionTime(nodeId);
            int rounds = missedRounds.merge(nodeId, isExcused ? 0 : 1, Integer::sum);
            if (rounds > EXTRA_ROUNDS || !isOnlyLate(nodeId)) {
                failed.add(nodeId);
            }
        }
        // Without a lease, each further round keeps a node that has lost the majority quorate for longer.
        boolean mayWait =
                mode.isFast() || peers.isMajorityWithSelf(peers.select(candidates, id -> !failed.contains(id)));
        spared.setToDifference(missing, mayWait ? failed : missing);
        return mayWait ? failed : missing;
    }

    /** Returns the members whose further round ends early, because their silence has reached the eviction time. */
    NodeSet overdue(NodeSet candidates) {
        return peers.select(spared, id -> candidates.contains(id) && !detector.isWithinEvictionTime(id));
    }

    private boolean hasPausedInRound() {
        return peers.links().sinceOwnPauseNanos() < TimeUnit.MILLISECONDS.toNanos(context.settings.consensusMillis());
    }

    private boolean isBrieflySilent(int nodeId) {
        return !peers.isResponsive(nodeId) && detector.isWithinEvictionTime(nodeId);
    }

    /** With fast eviction, all members together decide whether a member has failed. */
    private boolean isOnlyLate(int nodeId) {
        return peers.settings().enabled()
                && (context.members.contains(nodeId) || isInMajorityToJoin(nodeId))
                && !detector.hasLeft(nodeId)
                && (mode.isFast() || detector.isWithinEvictionTime(nodeId));
    }

    /**
     * Returns whether this node lacks a majority, and the other node responds and has one. That majority may still be
     * waiting for a silent member. Accusing the other node would only keep this node out of the next ring.
     */
    private boolean isInMajorityToJoin(int nodeId) {
        return !peers.isMajority(context.members)
                && peers.isResponsive(nodeId)
                && peers.note(nodeId).hasMajority();
    }

    /** Forgets the missed rounds, because the candidates have agreed. */
    public void committed() {
        missedRounds.clear();
        spared.clear();
    }
}
