package carousel.totem.internal.failover;

import carousel.api.internal.knet.Connectivity;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Decides which members have failed, and whether this node is the one that is cut off (protocol rules U-2 to U-4). */
final class FailureDetector {
    private final RingContext context;
    private final PeerMeasurements peers;
    private final PeerTimes peerTimes;
    private final RelayRange relayRange;

    /** When each candidate that is not a member was first seen, by node id. */
    private final Map<Integer, Long> newcomerSinceNanos = new HashMap<>();

    /** The members whose latest note announced fast eviction. A restart deletes the note, but not this entry. */
    private NodeSet fastMembers = new NodeSet();

    /** The members that were silent when this node last withdrew from its ring (protocol rule U-3). */
    private NodeSet silentAtWithdrawal = new NodeSet();

    private long withdrawalNanos;

    FailureDetector(RingContext context, PeerMeasurements peers, PeerTimes peerTimes, RelayRange relayRange) {
        this.context = context;
        this.peers = peers;
        this.peerTimes = peerTimes;
        this.relayRange = relayRange;
    }

    /** Records which members allow fast eviction, and which candidates are new. Call it before each {@link #failed}. */
    void track(NodeSet candidates) {
        // A member that restarts while it receives nothing sends no new note, and its old process needs no more time.
        fastMembers = peers.select(
                context.members,
                id -> peers.note(id).isFast() || (peers.note(id).equals(RingNote.NONE) && fastMembers.contains(id)));
        List<Integer> newcomers =
                peers.select(candidates, id -> !context.members.contains(id)).toList();
        newcomerSinceNanos.keySet().retainAll(newcomers);
        newcomers.forEach(id -> newcomerSinceNanos.putIfAbsent(id, context.loop.nanoTime()));
    }

    /** Records that a new ring was installed, whose members may be other processes. */
    void installed() {
        fastMembers = new NodeSet();
    }

    /** Records that this node is about to withdraw from its ring, because it is {@linkplain #isIsolated isolated}. */
    void withdrawing() {
        silentAtWithdrawal = peers.select(context.members, peers::isSilent);
        withdrawalNanos = context.loop.nanoTime();
    }

    /**
     * Returns whether a non-member has only just become a candidate, and has not responded since. Its silence may then
     * date from before it started, because another node can name it before its first response arrives here.
     */
    private boolean isNewcomer(int nodeId, NodeSet candidates) {
        Long sinceNanos = newcomerSinceNanos.get(nodeId);
        if (sinceNanos == null) {
            return false;
        }
        long candidateNanos = context.loop.nanoTime() - sinceNanos;
        return candidateNanos < peers.timing().tokenNanos()
                && peers.links().unansweredWallNanos(nodeId) >= candidateNanos
                && !isNamedByAnotherSurvivor(nodeId, sinceNanos, candidates);
    }

    /**
     * Returns whether a node has become a candidate again just after its silence made this node withdraw. Another
     * survivor's join message still names such a node, which is no sign of a new start. If no candidate responds, the
     * network may instead have just recovered, and no other node could contradict an accusation.
     */
    private boolean isNamedByAnotherSurvivor(int nodeId, long sinceNanos, NodeSet candidates) {
        return silentAtWithdrawal.contains(nodeId)
                && sinceNanos - withdrawalNanos < peers.timing().tokenNanos()
                && !peers.select(candidates, peers::isResponsive).isEmpty();
    }

    /**
     * Returns the candidates to evict now: either all unresponsive ones or none (protocol rule U-2). An unresponsive
     * member may still be running. If it were not evicted too, it would adopt this node's list of failed nodes, and so
     * drop nodes that it can still reach.
     */
    NodeSet failed(NodeSet candidates) {
        NodeSet suspects = peers.select(
                candidates,
                id -> !peers.usesCorosyncDetection(id) && !peers.isResponsive(id) && !isNewcomer(id, candidates));
        if (suspects.isEmpty() || peers.isMajority(peers.select(context.members, suspects::contains))) {
            return new NodeSet(); // if a majority seems silent, this node is the one to leave
        }
        NodeSet observers = peers.select(context.members, id -> candidates.contains(id) && !suspects.contains(id));
        // A member that still uses Corosync's timers has no lease, and must get their time to give up quorum.
        boolean mayEvict = suspects.allMatch(id -> !context.members.contains(id) || fastMembers.contains(id));
        // A non-member may belong to the ring of other candidates, which would adopt the accusation. So they must
        // confirm its silence too.
        NodeSet others = peers.select(candidates, id -> !suspects.contains(id));
        return mayEvict
                        && suspects.allMatch(
                                id -> isConfirmedSilent(id, context.members.contains(id) ? observers : others))
                ? suspects
                : new NodeSet();
    }

    private boolean isConfirmedSilent(int suspect, NodeSet observers) {
        long limitNanos = evictionNanos(suspect) - peers.penaltyNanos(suspect);
        if (peers.links().unansweredNanos(suspect) < limitNanos) {
            return false;
        }
        NodeSet confirming = reportingSilence(observers, suspect, limitNanos);
        return confirming.size() == observers.size() || relayRange.isBeyondRange(suspect, observers, confirming);
    }

    /**
     * Returns the peers among {@code observers} that recently reported the node as silent for at least {@code nanos}.
     * It uses no lambda, because the JVM takes milliseconds to link one, which would delay the first eviction.
     */
    NodeSet reportingSilence(NodeSet observers, int nodeId, long nanos) {
        NodeSet reporting = new NodeSet();
        for (int i = 0; i < observers.size(); i++) {
            if (observers.get(i) != context.nodeId && reportsSilent(observers.get(i), nodeId, nanos)) {
                reporting.add(observers.get(i));
            }
        }
        return reporting;
    }

    private boolean reportsSilent(int observer, int nodeId, long nanos) {
        Connectivity links = peers.links();
        return links.reportAgeNanos(observer, nodeId) < peers.timing().responsiveNanos()
                && links.reportedUnansweredNanos(observer, nodeId) >= nanos;
    }

    boolean isWithinEvictionTime(int nodeId) {
        return !peers.links().equals(Connectivity.NONE)
                && peers.links().unansweredNanos(nodeId) < evictionNanos(nodeId);
    }

    /** Returns the silence at which a peer is evicted. It is longer if the peer has a longer eviction time. */
    private long evictionNanos(int nodeId) {
        long theirs = TimeUnit.MILLISECONDS.toNanos(peers.note(nodeId).evictionMillis());
        return silenceNanos(Math.max(theirs, peers.timing().evictionNanos()));
    }

    /** Returns the silence that leads to an eviction with this eviction time. */
    private long silenceNanos(long evictionNanos) {
        return peers.timing().silenceNanos() - peers.timing().evictionNanos() + evictionNanos;
    }

    /**
     * Returns whether the silent members may form a majority ring without this node (protocol rule U-3).
     *
     * @param pausedNanos how long this node has recently been paused. Its packets may have been waiting as long again
     */
    boolean isIsolated(NodeSet candidates, boolean hasLostLease, long pausedNanos) {
        NodeSet silent = peers.select(
                context.members,
                id -> mayHaveEvictedThisNode(
                        id, hasLostLease ? shortestSilenceNanos(id) : evictionNanos(id), pausedNanos));
        if (peers.isMajority(silent)) {
            return true;
        }
        // Silent members that are no majority can still make one with nodes outside this ring.
        NodeSet lost = peers.select(id -> silent.contains(id)
                || !candidates.contains(id)
                || (!context.members.contains(id) && !peers.isResponsive(id)));
        return hasLostLease && !silent.isEmpty() && peers.isMajority(context.members) && peers.isMajority(lost);
    }

    /** The members may have restarted with the shortest times of the cluster, or found that this node flaps. */
    private long shortestSilenceNanos(int nodeId) {
        long flappingNanos = peers.timing().evictionNanos() - peers.flappingNanos(nodeId);
        return silenceNanos(Math.min(peerTimes.shortestEvictionNanos(), flappingNanos));
    }

    /** A member whose reports still arrive may only be overloaded, unless they show this node as silent too. */
    private boolean mayHaveEvictedThisNode(int nodeId, long limitNanos, long pausedNanos) {
        Connectivity links = peers.links();
        // The member's silence timer has kept running while its report was delayed.
        long reportedNanos = links.reportedUnansweredNanos(nodeId, context.nodeId) + links.noteDelayNanos(nodeId);
        return links.unansweredNanos(nodeId) >= limitNanos
                && links.unansweredWallNanos(nodeId) >= limitNanos + pausedNanos
                && links.noteAgeNanos(nodeId) >= limitNanos - reportedNanos;
    }

    /** Returns whether one of these nodes has formed a majority ring without this node (protocol rule U-4). */
    boolean isEvicted(NodeSet ring) {
        return !peers.select(ring, id -> hasLeft(id) && peers.note(id).hasMajority())
                .isEmpty();
    }

    /**
     * Returns the members that have left this ring and will not return soon, because of their paths. Returns an empty
     * set unless the other candidates are a majority (protocol rule U-4).
     */
    NodeSet withdrawn(NodeSet ring, NodeSet candidates) {
        NodeSet withdrawn = peers.select(
                candidates,
                id -> ring.contains(id)
                        && hasLeft(id)
                        && !peers.note(id).hasMajority()
                        && (peers.note(id).hasLeftForItsPaths() || !peers.isHealthy(id)));
        boolean areDispensable = peers.isMajorityWithSelf(
                peers.select(candidates, id -> !withdrawn.contains(id) && peers.isResponsive(id)));
        return areDispensable ? withdrawn : new NodeSet();
    }

    /**
     * Returns whether a peer has installed a ring that cannot include this node (protocol rule U-4). That ring is newer
     * than the one this node has committed to, or another ring with the same sequence.
     */
    boolean hasLeft(int nodeId) {
        int order = Long.compareUnsigned(peers.note(nodeId).ringSequence(), context.ringId.sequence());
        return order > 0 || (order == 0 && !context.ringId.equals(context.recoveredRingId));
    }
}
