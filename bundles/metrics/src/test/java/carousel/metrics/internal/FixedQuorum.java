package carousel.metrics.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumDevice;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.quorum.VotequorumListener;
import carousel.api.totem.RingId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A quorum service with a fixed state.
 *
 * @param votes null if no votes are counted
 */
record FixedQuorum(@Nullable VotequorumInfo votes, boolean quorate) implements Quorum, Votequorum {
    FixedQuorum(@Nullable VotequorumInfo votes) {
        this(votes, true);
    }

    @Override
    public QuorumState state() {
        return new QuorumState(true, quorate, new RingId(1, 4), List.of(1, 2));
    }

    @Override
    public CompletableFuture<VotequorumInfo> info(int nodeId) {
        return votes == null
                ? CompletableFuture.failedFuture(new CorosyncException(CorosyncStatus.LIBRARY, "No votes."))
                : CompletableFuture.completedFuture(votes);
    }

    @Override
    public QuorumTrack track(QuorumListener listener) {
        throw new AssertionError("unexpected call");
    }

    @Override
    public CompletableFuture<List<NodeVotes>> nodes() {
        return info(0).thenApply(info -> List.of(
                info.node(),
                new NodeVotes(2, NodeVotes.State.MEMBER, 3, 5, NodeVotes.DeviceFlags.NONE),
                new NodeVotes(3, NodeVotes.State.DEAD, 1, 5, NodeVotes.DeviceFlags.NONE)));
    }

    @Override
    public CompletableFuture<Void> setExpectedVotes(long expectedVotes) {
        throw new AssertionError("unexpected call");
    }

    @Override
    public CompletableFuture<Void> setVotes(int nodeId, long newVotes) {
        throw new AssertionError("unexpected call");
    }

    @Override
    public CompletableFuture<Void> cancelWaitForAll() {
        throw new AssertionError("unexpected call");
    }

    @Override
    public QuorumDevice device() {
        throw new AssertionError("unexpected call");
    }

    @Override
    public QuorumTrack track(VotequorumListener listener) {
        throw new AssertionError("unexpected call");
    }
}
