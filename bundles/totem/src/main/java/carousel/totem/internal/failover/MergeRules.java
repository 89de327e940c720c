package carousel.totem.internal.failover;

import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;

/** Keeps a merge of rings from stalling the majority or costing it its quorum (protocol rules U-6, U-8, Q-5). */
public final class MergeRules {
    private static final int VISITS_TO_SETTLE = 2;

    /** A ring that cannot synchronise may need the merge to recover. */
    private static final int MAX_SYNCHRONISATION_VISITS = 16;

    /** Without relaying, a failed path repeats the merge, and clients that never get a view fence no node. */
    private static final int MAX_VISITS_WITHOUT_RELAYING = 64;

    private final RingContext context;
    private final PeerMeasurements peers;
    private final DetectionMode mode;
    private final Quarantine quarantine;

    /** How many more token visits it takes until every member has installed the current ring. */
    private int visitsUntilSettled;

    /** How many more visits do not count because the services are still synchronising after a failover. */
    private int synchronisationVisits;

    MergeRules(RingContext context, PeerMeasurements peers, DetectionMode mode, Quarantine quarantine) {
        this.context = context;
        this.peers = peers;
        this.mode = mode;
        this.quarantine = quarantine;
    }

    /** Records the installation of a ring. */
    void installed(boolean hasLostMembers) {
        if (!peers.settings().enabled()) {
            boolean waits = hasLostMembers && context.members.size() > 1;
            visitsUntilSettled = waits ? VISITS_TO_SETTLE : 0;
            synchronisationVisits = waits ? MAX_VISITS_WITHOUT_RELAYING : 0;
            return;
        }
        visitsUntilSettled = context.members.size() > 1 ? VISITS_TO_SETTLE : 0;
        boolean isFailover = hasLostMembers && mode.isFast() && peers.isMajority(context.members);
        synchronisationVisits = isFailover ? MAX_SYNCHRONISATION_VISITS : 0;
    }

    /** Records a token visit. */
    void visited() {
        if (synchronisationVisits > 0 && context.waitingForTransition) {
            synchronisationVisits--;
        } else {
            visitsUntilSettled = Math.max(0, visitsUntilSettled - 1);
        }
    }

    /**
     * Returns whether other members may not have installed this node's new ring yet. A merge would now interrupt their
     * recovery, so they would keep their list of failed nodes and reject the merging ring again. After a failover, it
     * would also delay the messages that have already waited for the eviction (protocol rule U-8).
     */
    boolean isSettling() {
        return peers.settings().retransmitsEarly() && visitsUntilSettled > 0;
    }

    /**
     * Returns whether a join message comes from another ring that is evicting members and does not list this node yet.
     * Responding would make the evicted members candidates again, and both rings would wait for them (protocol rule
     * U-6).
     */
    boolean isBusyEvicting(NodeSet proc, NodeSet failed) {
        return peers.settings().enabled()
                && !failed.isEmpty()
                && !proc.contains(context.nodeId)
                && (mode.isFast() || !peers.isMajority(context.members));
    }

    /**
     * Returns the nodes that this node should mark as failed because a join message from outside its ring lists them as
     * failed. Only a node in a minority does this, and only if the message proposes a majority ring that includes it.
     * It then need not wait for the failed nodes to time out (protocol rule U-6).
     */
    public NodeSet failuresToAdopt(NodeSet proc, NodeSet failed) {
        boolean isTrusted = peers.settings().enabled()
                && !failed.isEmpty()
                && proc.contains(context.nodeId)
                && !peers.isMajority(context.members)
                && peers.isMajorityWithSelf(peers.select(proc, id -> !failed.contains(id)));
        return peers.select(failed, id -> isTrusted && !context.members.contains(id));
    }

    /**
     * Returns whether a majority forms its ring without a non-member that accuses another candidate. The two could
     * never agree, so the majority would stall until its consensus timeout (protocol rule U-6). A silent candidate does
     * not count, because the majority has to wait for it anyway, and will agree with the accuser if it evicts it. A
     * node that leaves accuses itself, which always counts.
     */
    public boolean dropsAccuser(int sender, NodeSet candidates, NodeSet accused) {
        return mode.mayShortenTimeouts()
                && !peers.select(accused, id -> candidates.contains(id) && (id == sender || !peers.isSilent(id)))
                        .isEmpty()
                && peers.isMajorityWithSelf(
                        peers.select(context.members, id -> candidates.contains(id) && peers.isResponsive(id)));
    }

    /**
     * Returns the candidates plus the reachable quarantined nodes, if the candidates need those nodes to reach a
     * majority. Otherwise returns an empty set (protocol rule Q-5).
     */
    public NodeSet neededFor(NodeSet candidates) {
        if (!peers.settings().enabled() || !peers.isMajority(context.members) || peers.isMajority(candidates)) {
            return new NodeSet();
        }
        NodeSet invited = peers.select(id -> quarantine.contains(id) && peers.isReachable(id));
        invited.addAll(candidates);
        return peers.isMajority(invited) ? invited : new NodeSet();
    }
}
