package carousel.totem.internal.failover;

import carousel.api.knet.Connectivity;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Decides which members have failed, and whether this node is the one that is cut off (protocol rules U-2 to U-4). */
final class FailureDetector {
    private final RingContext context;
    private final Peers peers;

    /** When each candidate that is not a member was first seen, by node id. */
    private final Map<Integer, Long> newcomerSinceNanos = new HashMap<>();

    FailureDetector(RingContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
    }

    /** Records since when non-members have been candidates. Call it before each {@link #failed}. */
    void trackNewcomers(NodeSet candidates) {
        List<Integer> newcomers =
                peers.select(candidates, id -> !context.members.contains(id)).toList();
        newcomerSinceNanos.keySet().retainAll(newcomers);
        newcomers.forEach(id -> newcomerSinceNanos.putIfAbsent(id, context.loop.nanoTime()));
    }

    /**
     * Returns whether a non-member has only just become a candidate. Its silence may then date from before it started,
     * because another node can name it before its first response arrives here.
     */
    private boolean isNewcomer(int nodeId) {
        Long sinceNanos = newcomerSinceNanos.get(nodeId);
        return sinceNanos != null
                && context.loop.nanoTime() - sinceNanos < peers.timing().tokenNanos();
    }

    /**
     * Returns the candidates to evict now: either all unresponsive ones or none (protocol rule U-2). Evicting only some
     * would be unsafe, because an unresponsive member may still be running. If it were not evicted, it would adopt this
     * node's list of failed nodes, and so drop nodes that it can still reach.
     */
    NodeSet failed(NodeSet candidates, boolean isTokenOverdue) {
        NodeSet suspects =
                peers.select(candidates, id -> !peers.isLegacy(id) && !peers.isResponsive(id) && !isNewcomer(id));
        if (suspects.isEmpty()) {
            return suspects;
        }
        NodeSet observers = peers.select(context.members, id -> candidates.contains(id) && !suspects.contains(id));
        // If this node is in a minority, it may evict immediately. Otherwise it waits until the unresponsive members
        // have had time to give up quorum.
        boolean isMinority = peers.isMajority(peers.select(context.members, suspects::contains));
        // With a tie-breaker, a partition without a majority can become quorate, possibly before the other partition
        // has given up quorum. So only a majority may evict before Corosync's timeouts expire.
        boolean isUndecided =
                peers.settings().hasTieBreaker() && context.members.size() > 2 && !peers.isMajorityWithSelf(observers);
        boolean mayEvict = isMinority
                || suspects.allMatch(id -> !context.members.contains(id))
                || (isTokenOverdue
                        && !isUndecided
                        && observers.allMatch(id -> peers.note(id).isTokenOverdue())
                        && suspects.allMatch(id ->
                                !context.members.contains(id) || peers.note(id).isFast()));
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
        long limitNanos = evictionNanos(suspect);
        return peers.links().unansweredNanos(suspect) >= limitNanos
                && reportingSilence(observers, suspect, limitNanos).size() == observers.size();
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

    /**
     * Returns the longer of this node's and the peer's eviction time, plus a margin for the delay of the first probe.
     */
    private long evictionNanos(int nodeId) {
        long theirs = TimeUnit.MILLISECONDS.toNanos(peers.note(nodeId).evictionMillis());
        return Math.max(peers.timing().evictionNanos(), theirs) + peers.timing().checkNanos();
    }

    /**
     * Returns whether a majority has been silent for so long that it may have evicted this node (protocol rule U-3). If
     * some members still respond, allows extra time to form a ring with them.
     */
    boolean isIsolated() {
        boolean isAlone = peers.select(context.members, peers::isResponsive).isEmpty();
        long graceNanos = peers.timing().graceNanos();
        Connectivity links = peers.links();
        return peers.isMajority(peers.select(
                context.members,
                id -> (isAlone && links.unansweredNanos(id) >= evictionNanos(id))
                        || links.unansweredWallNanos(id) >= evictionNanos(id) + graceNanos));
    }

    /** Returns whether a member reports that it has formed a majority ring without this node (protocol rule U-4). */
    boolean isEvicted() {
        return !peers.select(
                        context.members, id -> hasLeft(id) && peers.note(id).hasMajority())
                .isEmpty();
    }

    /**
     * Returns the candidates that will not join the next ring: they are quarantined, or they have left this ring and
     * the path to them is unhealthy. Returns an empty set unless the other candidates are a majority (protocol rule
     *
     */
    NodeSet withdrawn(NodeSet candidates) {
        NodeSet withdrawn = peers.select(
                candidates,
                id -> context.members.contains(id)
                        ? hasLeft(id)
                                && (peers.note(id).isQuarantined()
                                        || (!peers.note(id).hasMajority() && !peers.isHealthy(id)))
                        : peers.note(id).isQuarantined());
        boolean areDispensable = peers.isMajorityWithSelf(
                peers.select(candidates, id -> !withdrawn.contains(id) && peers.isResponsive(id)));
        return areDispensable ? withdrawn : new NodeSet();
    }

    /**
     * Returns whether a peer reports a newer ring than the one this node has committed to. Such a ring cannot include
     * this node.
     */
    boolean hasLeft(int nodeId) {
        return Long.compareUnsigned(peers.note(nodeId).ringSequence(), context.ringId.sequence()) > 0;
    }
}
