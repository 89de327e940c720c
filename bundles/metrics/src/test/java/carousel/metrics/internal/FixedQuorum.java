package carousel.metrics.internal;

import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.totem.RingId;
import carousel.itest.doubles.Snapshots;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A quorum service with a fixed state.
 *
 * @param votes null if no votes are counted
 */
record FixedQuorum(@Nullable VotequorumInfo votes, boolean quorate) implements Quorum {
    FixedQuorum(@Nullable VotequorumInfo votes) {
        this(votes, true);
    }

    /** Returns node 1 of a ring with this quorum. */
    Snapshots node(int linkCount) {
        Snapshots node = new Snapshots(Map.of(1, "alpha", 2, ""), linkCount);
        node.quorum = state();
        node.votes = votes;
        node.nodeVotes = votes == null
                ? List.of()
                : List.of(
                        votes.node(),
                        new NodeVotes(2, NodeVotes.State.MEMBER, 3, 5, NodeVotes.DeviceFlags.NONE),
                        new NodeVotes(3, NodeVotes.State.DEAD, 1, 5, NodeVotes.DeviceFlags.NONE));
        return node;
    }

    @Override
    public QuorumState state() {
        return new QuorumState(true, quorate, new RingId(1, 4), List.of(1, 2));
    }

    @Override
    public QuorumTrack track(QuorumListener listener) {
        throw new AssertionError("unexpected call");
    }
}
