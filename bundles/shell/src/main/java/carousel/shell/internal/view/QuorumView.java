package carousel.shell.internal.view;

import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.shell.internal.command.Responses;
import carousel.text.Json.JsonObject;
import org.jspecify.annotations.Nullable;

/** A snapshot of the quorum state. The votes are null unless votequorum is in use. */
record QuorumView(QuorumState state, @Nullable VotequorumInfo votes) {
    private static final int TIMEOUT_SECONDS = 1;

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

    JsonObject json() {
        JsonObject json = new JsonObject().with("provided", state.provided()).with("quorate", state.quorate());
        if (votes != null) {
            json.with("expected_votes", votes.node().expectedVotes())
                    .with("total_votes", votes.totalVotes())
                    .with("quorum", votes.quorum());
        }
        return json;
    }
}
