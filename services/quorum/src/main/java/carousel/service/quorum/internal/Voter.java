package carousel.service.quorum.internal;

import carousel.api.quorum.NodeVotes;

/** A node as this one knows it. */
final class Voter {
    private static final byte[] EMPTY = {};

    final int nodeId;
    NodeVotes.State state = NodeVotes.State.MEMBER;
    long votes;
    long expectedVotes;
    /** {@link VoterFlags}. */
    int flags;
    /** What a program attached to the node for all to see; empty while {@link VoterFlags#EXTRA_INFORMATION} is not set. */
    private byte[] extraInformation = EMPTY;

    Voter(int nodeId) {
        this.nodeId = nodeId;
    }

    boolean isMember() {
        return state == NodeVotes.State.MEMBER;
    }

    boolean has(int wantedFlags) {
        return VoterFlags.has(flags, wantedFlags);
    }

    byte[] extraInformation() {
        return has(VoterFlags.EXTRA_INFORMATION) ? extraInformation : EMPTY;
    }

    void clearExtraInformation() {
        setExtraInformation(EMPTY);
    }

    void setExtraInformation(byte[] information) {
        extraInformation = information;
        flags = VoterFlags.with(flags, VoterFlags.EXTRA_INFORMATION, information.length > 0);
    }

    /** All that is known of it, to see whether it becomes another. */
    Values values() {
        return new Values(state, votes, expectedVotes, flags);
    }

    /** What is known of a node at one moment. */
    record Values(NodeVotes.State state, long votes, long expectedVotes, int flags) {}

    NodeVotes snapshot() {
        return new NodeVotes(nodeId, state, votes, expectedVotes, VoterFlags.device(flags));
    }
}
