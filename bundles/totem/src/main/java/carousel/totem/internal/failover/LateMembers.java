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

    /** A node is slow after this many responses that have left it unresponsive. The end of a pause brings only one. */
    private static final int LATE_RESPONSES = 4;

    /** The start of a silence is derived from two readings of the clock, so it varies a little. */
    private static final long JITTER_NANOS = 20_000_000;

    /** When a silence began, and how often a response has moved that time without ending the silence. */
    private record Silence(long startNanos, int lateResponses) {
        Silence followedBy(Silence next) {
            return next.startNanos - startNanos > JITTER_NANOS ? new Silence(next.startNanos, lateResponses + 1) : this;
        }
    }

    private final RingContext context;
    private final PeerMeasurements peers;
    private final FailureDetector detector;
    private final DetectionMode mode;

    /** How many rounds each candidate has missed since the last commit, by node id. */
    private final Map<Integer, Integer> missedRounds = new HashMap<>();

    /** The members that got a further round at the last consensus timeout. */
    private final NodeSet spared = new NodeSet();

    /** The silence of each unresponsive candidate, by node id. */
    private final Map<Integer, Silence> silences = new HashMap<>();

    LateMembers(RingContext context, PeerMeasurements peers, FailureDetector detector, DetectionMode mode) {
        this.context = context;
        this.peers = peers;
        this.detector = detector;
        this.mode = mode;
    }

    /** Samples the silence of the candidates. */
    void update(NodeSet candidates) {
        NodeSet unresponsive = peers.select(candidates, id -> !peers.isResponsive(id));
        silences.keySet().removeIf(id -> !unresponsive.contains(id));
        for (int nodeId : unresponsive.toList()) {
            long startNanos = context.loop.nanoTime() - peers.links().unansweredWallNanos(nodeId);
            silences.merge(nodeId, new Silence(startNanos, 0), Silence::followedBy);
        }
    }

    /** Records a consensus timeout, and returns the candidates that have not agreed and get no further round. */
    public NodeSet roundEnded(NodeSet candidates, NodeSet agreed) {
        NodeSet missing = new NodeSet();
        missing.setToDifference(candidates, agreed);
        NodeSet slow = peers.select(missing, this::isSlow);
        boolean areSlowToBlame = !hasPausedInRound() && !peers.isMajority(peers.select(this::isSlow));
        // A pause of one node also holds up the members that have committed a ring with it, and they send no joins.
        boolean isHeldUp = hasPausedInRound()
                || !peers.select(missing, id -> isBrieflySilent(id) && !slow.contains(id))
                        .isEmpty();
        NodeSet failed = new NodeSet();
        for (int nodeId : missing.toList()) {
            boolean isExcused = isHeldUp && detector.isWithinEvictionTime(nodeId);
            int rounds = missedRounds.merge(nodeId, isExcused ? 0 : 1, Integer::sum);
            if (rounds > EXTRA_ROUNDS || (areSlowToBlame && slow.contains(nodeId)) || !isOnlyLate(nodeId)) {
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

    /** Returns whether a node keeps answering, but always too late. Its silence then never reaches the eviction time. */
    private boolean isSlow(int nodeId) {
        Silence silence = silences.get(nodeId);
        return silence != null && silence.lateResponses() >= LATE_RESPONSES;
    }

    /** With fast eviction, all members together decide whether a member has failed. */
    private boolean isOnlyLate(int nodeId) {
        return peers.settings().enabled()
                && context.members.contains(nodeId)
                && !detector.hasLeft(nodeId)
                && (mode.isFast() || detector.isWithinEvictionTime(nodeId));
    }

    /** Forgets the missed rounds, because the candidates have agreed. */
    public void committed() {
        missedRounds.clear();
        spared.clear();
    }
}
