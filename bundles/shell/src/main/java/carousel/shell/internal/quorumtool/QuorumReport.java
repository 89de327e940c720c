package carousel.shell.internal.quorumtool;

import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.VotequorumInfo;
import java.time.ZonedDateTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the data that quorumtool shows.
 *
 * @param time when the snapshot was taken
 * @param provider the key {@code quorum.provider}; empty if it is not set
 * @param nodeId this node's id
 * @param state the quorum state
 * @param votes null unless the provider is votequorum
 * @param nodes the members, in display order
 */
record QuorumReport(
        ZonedDateTime time,
        String provider,
        int nodeId,
        QuorumState state,
        @Nullable VotequorumInfo votes,
        List<Node> nodes) {
    /** A member, with one name or address, or one per link. The votes are null unless votequorum is in use. */
    record Node(int nodeId, List<String> names, @Nullable NodeVotes votes) {}

    /** Returns whether a quorum device is registered with this node. */
    boolean hasDevice() {
        return votes != null && votes.node().device().registered();
    }
}
