package carousel.shell.internal.view;

import carousel.api.internal.NodeSnapshot;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.shell.internal.command.Responses;
import carousel.text.json.Json;
import org.jspecify.annotations.Nullable;

/** A snapshot of the quorum state. The votes are null unless votequorum is in use. */
record QuorumView(QuorumState state, @Nullable VotequorumInfo votes) {
    private static final int TIMEOUT_SECONDS = 1;

    /** Returns null if the node has no quorum service. */
    static @Nullable QuorumView of(NodeSnapshot node) {
        QuorumState state = node.quorum();
        return state == null ? null : new QuorumView(state, node.votes());
    }

    /** Takes a snapshot. Returns null if there is no quorum service. */
    static @Nullable QuorumView of(@Nullable Quorum quorum, @Nullable Votequorum votequorum)
            throws InterruptedException {
        if (quorum == null) {
            return null;
        }
        QuorumState state = quorum.state();
        // The query fails if votequorum is not the quorum provider, or if the node is stopping.
        return new QuorumView(
                state,
                votequorum == null
                        ? null
                        : Responses.optional(votequorum.info(0), TIMEOUT_SECONDS)
                                .orElse(null));
    }

    /** Formats the state on one line. */
    String text() {
        if (!state.provided()) {
            return "no provider: every node is always quorate";
        }
        String summary = state.quorate() ? "quorate" : "not quorate, activity blocked";
        return votes == null
                ? summary
                : summary + "; " + votes.totalVotes() + " of " + votes.node().expectedVotes() + " votes, "
                        + votes.quorum() + " needed";
    }

    Object json() {
        record State(boolean provided, boolean quorate) {}
        record Votes(long expectedVotes, long totalVotes, long quorum) {}
        return Json.merge(
                new State(state.provided(), state.quorate()),
                votes == null ? null : new Votes(votes.node().expectedVotes(), votes.totalVotes(), votes.quorum()));
    }
}
