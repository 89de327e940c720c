package carousel.common.quorum;

import carousel.api.config.QuorumConfiguration;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeSnapshot;
import carousel.api.quorum.VotequorumInfo;
import java.util.Set;

/**
 * The quorum of the other members after some have left.
 *
 * @param holds whether they are known to be quorate
 */
public record RemainingQuorum(boolean holds, String message) {
    public static final RemainingQuorum NO_PROVIDER =
            new RemainingQuorum(true, "No quorum provider is configured, so every node is always quorate.");
    public static final RemainingQuorum UNCOUNTED =
            new RemainingQuorum(false, "Quorum cannot be predicted because this node does not count votes.");

    /** Predicts it from a node's snapshot. A satellite knows only its parent's votes, and so predicts nothing. */
    public static RemainingQuorum without(Set<Integer> nodeIds, NodeSnapshot node) {
        QuorumConfiguration rules = node.configuration().quorum();
        VotequorumInfo votes = node.votes();
        if (rules.provider() == QuorumConfiguration.Provider.NONE) {
            return NO_PROVIDER;
        }
        if (votes == null || node.nodeVotes().isEmpty() || node.parent() != null) {
            return UNCOUNTED;
        }
        return without(
                nodeIds,
                QuorumPrediction.of(votes, node.nodeVotes(), rules),
                votes.flags().contains(VotequorumInfo.Flag.QUORATE),
                rules.allowDownscale(),
                node.names());
    }

    /** Predicts it from the votes in effect. {@code downscale} is whether a clean leave may lower the expected votes. */
    public static RemainingQuorum without(
            Set<Integer> nodeIds, QuorumPrediction votes, boolean isQuorate, boolean downscale, NodeNames names) {
        QuorumPrediction left = votes;
        for (int nodeId : nodeIds) {
            left = left.without(nodeId);
        }
        String tally = ": " + tally(left.present(), left.needed()) + ".";
        if (left.members().isEmpty()) {
            return new RemainingQuorum(false, "No node would be left.");
        }
        if (!isQuorate) {
            return new RemainingQuorum(false, "Still no quorum" + tally);
        }
        if (left.hasEnoughVotes()) {
            boolean needsDevice = left.present() - left.deviceVotes() < left.needed();
            return new RemainingQuorum(
                    true, "Quorum would hold" + (needsDevice ? " while the quorum device votes" : "") + tally);
        }
        if (left.isQuorate()) {
            return new RemainingQuorum(
                    true,
                    "Quorum would hold, because the remaining half includes the tie breaker "
                            + names.name(left.tieBreaker()) + tally);
        }
        return new RemainingQuorum(
                false,
                "Quorum would be lost" + (downscale ? ", unless allow_downscale lowers the expected votes" : "")
                        + tally);
    }

    /** Returns "2 votes, 3 needed". */
    public static String tally(long votes, long needed) {
        return votes + (votes == 1 ? " vote, " : " votes, ") + needed + " needed";
    }
}
