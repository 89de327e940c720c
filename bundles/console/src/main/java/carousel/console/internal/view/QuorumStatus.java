package carousel.console.internal.view;

import static carousel.common.quorum.RemainingQuorum.tally;

import carousel.api.config.QuorumConfiguration;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.StopImpact;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.VotequorumInfo;
import carousel.common.quorum.QuorumPrediction;
import carousel.common.quorum.RemainingQuorum;
import com.google.gson.annotations.SerializedName;
import java.util.Map;
import java.util.TreeMap;

/**
 * A node's view of quorum, with predictions of how changes would affect it.
 *
 * @param members the votes by node id
 * @param device the votes that a quorum device casts
 * @param twoNode whether {@code two_node} is in effect
 * @param tieBreaker the node whose half wins an even split; 0 for none
 * @param downscale whether a node that leaves cleanly may lower the expected votes
 */
public record QuorumStatus(
        Basis basis,
        boolean quorate,
        Map<Integer, Long> members,
        long device,
        long needed,
        long expected,
        boolean twoNode,
        int tieBreaker,
        boolean downscale) {
    /** How quorum is decided. */
    public enum Basis {
        VOTES,
        /** No quorum provider is configured, so every node is quorate. */
        NO_PROVIDER,
        /** No votes are counted: the provider is YKD (dynamic linear voting), or the quorum bundle is not running. */
        UNCOUNTED
    }

    /** A quorum prediction. {@code danger} is true if the cluster would or might not be quorate afterwards. */
    public record Outcome(
            boolean danger, @SerializedName("sentence") String message) {
        public static Outcome of(StopImpact impact) {
            return new Outcome(!impact.isSafe(), impact.message());
        }
    }

    public static QuorumStatus of(NodeSnapshot node) {
        QuorumConfiguration rules = node.configuration().quorum();
        VotequorumInfo info = node.votes();
        if (rules.provider() == QuorumConfiguration.Provider.NONE) {
            return withoutVotes(Basis.NO_PROVIDER, true);
        }
        if (info == null || node.nodeVotes().isEmpty()) {
            QuorumState state = node.quorum();
            return withoutVotes(
                    Basis.UNCOUNTED,
                    rules.provider() == QuorumConfiguration.Provider.YKD && state != null && state.quorate());
        }
        QuorumPrediction votes = QuorumPrediction.of(info, node.nodeVotes(), rules);
        return new QuorumStatus(
                Basis.VOTES,
                info.flags().contains(VotequorumInfo.Flag.QUORATE),
                new TreeMap<>(votes.members()),
                votes.deviceVotes(),
                votes.majority(),
                votes.expected(),
                votes.twoNode(),
                votes.tieBreaker(),
                rules.allowDownscale());
    }

    private static QuorumStatus withoutVotes(Basis basis, boolean quorate) {
        return new QuorumStatus(basis, quorate, Map.of(), 0, 0, 0, false, 0, false);
    }

    public Outcome unchanged() {
        QuorumPrediction votes = new QuorumPrediction(members, device, expected, needed, twoNode, tieBreaker);
        return new Outcome(
                false,
                "Quorum is not affected" + (basis == Basis.VOTES ? ": " + tally(votes.present(), needed) : "") + ".");
    }

    /**
     * Returns false for a reload that could change the votes of a partition without quorum. The files of other members
     * are unknown, so they may always do that.
     *
     * @param changesVotes whether this node's file has other votes than those in effect
     */
    public boolean allowsReload(boolean changesVotes) {
        return basis != Basis.VOTES || quorate || (!changesVotes && members.size() <= 1);
    }

    /** Predicts the quorum of the current members under another configuration. */
    public Outcome under(QuorumConfiguration next) {
        if (basis != Basis.VOTES) {
            RemainingQuorum unknown =
                    basis == Basis.NO_PROVIDER ? RemainingQuorum.NO_PROVIDER : RemainingQuorum.UNCOUNTED;
            return new Outcome(!unknown.holds(), unknown.message());
        }
        QuorumPrediction after = QuorumPrediction.of(
                new QuorumPrediction.Rules(next.nodeVotes(), null, 0, next.twoNode(), next.autoTieBreaker()),
                members.keySet(),
                false);
        if (next.device() != null || next.expectedVotes() != null || next.expectedVotesTracking() || downscale) {
            return new Outcome(
                    true,
                    "Quorum may change. The new file has different votes or rules, and the required votes cannot be"
                            + " derived from its nodelist. The current members' votes would total " + after.present()
                            + ".");
        }
        return new Outcome(
                !after.isQuorate(),
                "With the new file, quorum would " + (after.isQuorate() ? "hold: " : "be lost: ")
                        + tally(after.present(), after.needed()) + ".");
    }
}
