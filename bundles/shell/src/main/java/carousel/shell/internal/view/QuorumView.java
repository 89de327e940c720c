package carousel.shell.internal.view;

import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.text.Json.JsonObject;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the quorum state.
 *
 * @param state the quorum decision
 * @param votes null if votequorum is not in use
 */
record QuorumView(QuorumState state, @Nullable VotequorumInfo votes) {
    private static final int TIMEOUT_SECONDS = 1;

    /** Takes a snapshot. Returns null if there is no quorum service. */
    static @Nullable QuorumView of(@Nullable Quorum quorum, @Nullable Votequorum votequorum)
            throws InterruptedException {
        return quorum == null ? null : new QuorumView(quorum.state(), votes(votequorum));
    }

    private static @Nullable VotequorumInfo votes(@Nullable Votequorum votequorum) throws InterruptedException {
        if (votequorum == null) {
            return null;
        }
        try {
            return votequorum.info(0).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return null; // votequorum is not in use, or the node is stopping
        }
    }

    /** Formats the state on one line. */
    String text() {
        if (!state.provided()) {
            return "no provider: every node is always quorate";
        }
        String summary = state.quorate() ? "quorate" : "not quorate, activity blocked";
        VotequorumInfo known = votes;
        return known == null
                ? summary
                : summary + "; " + known.totalVotes() + " of " + known.node().expectedVotes() + " votes, "
                        + known.quorum() + " needed";
    }

    JsonObject json() {
        JsonObject json = new JsonObject().with("provided", state.provided()).with("quorate", state.quorate());
        VotequorumInfo known = votes;
        if (known != null) {
            NodeVotes node = known.node();
            json.with("expected_votes", node.expectedVotes())
                    .with("total_votes", known.totalVotes())
                    .with("quorum", known.quorum());
        }
        return json;
    }
}
