package carousel.totem.internal.failover;

import carousel.api.knet.Connectivity;
import carousel.api.knet.PeerKind;
import carousel.totem.internal.NodeSet;
import carousel.totem.internal.RingContext;

/** Decides from the settings, the quorum rule and the members' software which timeouts apply (protocol rule U-1). */
public final class DetectionMode {
    private final RingContext context;
    private final PeerMeasurements peers;

    DetectionMode(RingContext context, PeerMeasurements peers) {
        this.context = context;
        this.peers = peers;
    }

    /** Returns whether a ring of these nodes evicts members without Corosync's timeouts (protocol rule U-1). */
    public boolean allowsFastEviction(NodeSet ring) {
        return mayShortenTimeouts() && areAllCurrent(ring);
    }

    /** Returns whether the members of the installed ring leave it by themselves when they are cut off (U-3). */
    public boolean leavesWhenIsolated() {
        return mayShortenTimeouts()
                && peers.select(context.members, peers::isLegacy).isEmpty();
    }

    /** Returns whether this node's settings, its transport and the quorum rule allow fast eviction. */
    public boolean mayShortenTimeouts() {
        return peers.settings().enabled()
                && !context.votes.hasTieBreaker()
                && !peers.links().equals(Connectivity.NONE);
    }

    /** Returns the ring in which a peer uses the lease but has lost contact with a majority, or 0 (protocol rule O-15). */
    public long ringWithoutMajority(int nodeId) {
        RingNote note = peers.note(nodeId);
        return note.isFast() && !note.hasMajority() && !note.hasDiscardedPromises() ? note.ringSequence() : 0;
    }

    boolean areAllCurrent(NodeSet ring) {
        for (int i = 0; i < ring.size(); i++) {
            if (ring.get(i) != context.nodeId && !peers.isCurrent(ring.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether U-2 applies now. The ring being formed counts too, because others may have installed it. */
    boolean isFast() {
        return allowsFastEviction(context.members) && areAllCurrent(context.newMembers);
    }

    boolean hasNoLegacyMember() {
        return peers.select(context.members, peers::isLegacy).isEmpty()
                && peers.select(context.newMembers, peers::isLegacy).isEmpty();
    }

    /** Returns whether a member may be a Carousel node of an earlier release. */
    public boolean hasOlderMember() {
        return !peers.select(context.members, id -> !peers.isCurrent(id) && isCarousel(id))
                .isEmpty();
    }

    private boolean isCarousel(int nodeId) {
        PeerKind kind = peers.links().kind(nodeId);
        return kind == PeerKind.CAROUSEL || kind == PeerKind.OLDER_CAROUSEL;
    }
}
