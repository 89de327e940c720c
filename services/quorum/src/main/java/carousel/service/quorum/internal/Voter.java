package carousel.service.quorum.internal;

import carousel.api.quorum.NodeVotes;

/** The votes and flags of one node, as known to this node. */
final class Voter {
    private static final byte[] EMPTY = {};

    final int nodeId;
    NodeVotes.State state = NodeVotes.State.MEMBER;
    long votes;
    long expectedVotes;
    /** A combination of {@link VoterFlags}. */
    int flags;
    /** The data that a client attached to the node. Empty unless {@link VoterFlags#EXTRA_INFORMATION} is set. */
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

    void setExtraInformation(byte[] information) {
        extraInformation = information;
        flags = VoterFlags.with(flags, VoterFlags.EXTRA_INFORMATION, information.length > 0);
    }

    /** Returns the current values, so that a change can be detected. */
    Values values() {
        return new Values(state, votes, expectedVotes, flags);
    }

    /** Compares the fields itself, because the JVM needs milliseconds to link a record's {@code equals} at first use. */
    boolean hasChangedSince(Values before) {
        return state != before.state
                || votes != before.votes
                || expectedVotes != before.expectedVotes
                || flags != before.flags;
    }

    record Values(NodeVotes.State state, long votes, long expectedVotes, int flags) {}

    NodeVotes snapshot() {
        return new NodeVotes(nodeId, state, votes, expectedVotes, VoterFlags.device(flags));
    }
}
