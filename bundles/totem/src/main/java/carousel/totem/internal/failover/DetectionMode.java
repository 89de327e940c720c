package carousel.totem.internal.failover;

import carousel.api.internal.knet.Connectivity;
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

    /** Returns whether this node's settings, its transport and the quorum rule allow fast eviction. */
    public boolean mayShortenTimeouts() {
        return peers.settings().enabled() && dependsOnSettings();
    }

    /** Returns whether the transport and the quorum rule allow fast eviction. */
    boolean dependsOnSettings() {
        return !context.votes.hasTieBreaker() && !peers.links().equals(Connectivity.NONE);
    }

    /** Returns whether this node keeps a silent member for its eviction time, and makes promises. */
    public boolean measuresSilence() {
        return peers.settings().enabled() && !peers.links().equals(Connectivity.NONE);
    }

    /** Returns the majority of a quorate peer whose expected votes have been lowered, or 0 (protocol rule O-18). */
    public long loweredMajority(int nodeId) {
        return peers.note(nodeId).loweredMajority();
    }

    /** Returns the ring in which a peer uses the lease but has lost contact with a majority, or 0 (protocol rule O-15). */
    public long ringWithoutMajority(int nodeId) {
        RingNote note = peers.note(nodeId);
        return note.isFast() && !note.hasMajority() && !note.hasDiscardedPromises() ? note.ringSequence() : 0;
    }

    boolean areAllCurrent(NodeSet ring) {
        for (int i = 0; i < ring.size(); i++) {
            if (ring.get(i) != context.nodeId && peers.usesCorosyncDetection(ring.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether U-2 applies now. The ring being formed counts too, because others may have installed it. */
    boolean isFast() {
        return mayShortenTimeouts() && hasNoMemberWithCorosyncDetection();
    }

    boolean hasNoMemberWithCorosyncDetection() {
        return areAllCurrent(context.members) && areAllCurrent(context.newMembers);
    }
}
