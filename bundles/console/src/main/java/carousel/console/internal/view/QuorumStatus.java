package carousel.console.internal.view;

import carousel.api.config.QuorumConfiguration;
import carousel.api.node.NodeNames;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.Votequorum;
import carousel.api.quorum.VotequorumInfo;
import carousel.common.quorum.QuorumPrediction;
import carousel.console.internal.support.Blocking;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.NodeServices;
import com.google.gson.annotations.SerializedName;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;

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
            boolean danger, @SerializedName("sentence") String message) {}

    public static QuorumStatus of(NodeServices services, QuorumConfiguration rules) {
        if (rules.provider() == QuorumConfiguration.Provider.NONE) {
            return withoutVotes(Basis.NO_PROVIDER, true);
        }
        try {
            return rules.provider() == QuorumConfiguration.Provider.YKD
                    ? withoutVotes(
                            Basis.UNCOUNTED,
                            services.use(Quorum.class, Quorum::state).quorate())
                    : services.use(Votequorum.class, votequorum -> counted(votequorum, rules));
        } catch (ConsoleException stopped) {
            return withoutVotes(Basis.UNCOUNTED, false);
        }
    }

    static QuorumStatus withoutVotes(Basis basis, boolean quorate) {
        return new QuorumStatus(basis, quorate, Map.of(), 0, 0, 0, false, 0, false);
    }

    private static QuorumStatus counted(Votequorum votequorum, QuorumConfiguration rules) {
        Future<List<NodeVotes>> nodes = votequorum.nodes();
        VotequorumInfo info = Blocking.result(votequorum.info(0));
        NavigableMap<Integer, Long> members = new TreeMap<>();
        for (NodeVotes node : Blocking.result(nodes)) {
            if (node.state() == NodeVotes.State.MEMBER) {
                members.put(node.nodeId(), node.votes());
            }
        }
        boolean breaksTies = info.flags().contains(VotequorumInfo.Flag.AUTO_TIE_BREAKER) && !members.isEmpty();
        return new QuorumStatus(
                Basis.VOTES,
                info.flags().contains(VotequorumInfo.Flag.QUORATE),
                members,
                info.node().device().castsVote() ? info.deviceVotes() : 0,
                info.quorum(),
                info.highestExpected(),
                info.flags().contains(VotequorumInfo.Flag.TWO_NODE),
                breaksTies ? tieBreakerAmong(members, rules.tieBreakerNode()) : 0,
                rules.allowDownscale());
    }

    private static int tieBreakerAmong(NavigableMap<Integer, Long> members, QuorumConfiguration.TieBreakerNode rule) {
        return switch (rule.choice()) {
            case LOWEST -> members.firstKey();
            case HIGHEST -> members.lastKey();
            case LIST ->
                rule.nodeIds().stream().filter(members::containsKey).findFirst().orElse(0);
        };
    }

    long present() {
        return prediction().present();
    }

    private QuorumPrediction prediction() {
        return new QuorumPrediction(members, device, expected, needed, twoNode, tieBreaker);
    }

    public Outcome unchanged() {
        return new Outcome(
                false, "Quorum is not affected" + (basis == Basis.VOTES ? ": " + tally(present(), needed) : "") + ".");
    }

    /** Predicts the quorum of the remaining members if a member leaves. */
    public Outcome without(int nodeId, NodeNames names) {
        if (basis != Basis.VOTES) {
            return withoutCount();
        }
        QuorumPrediction left = prediction().without(nodeId);
        String tally = tally(left.present(), left.needed());
        if (members.keySet().equals(Set.of(nodeId))) {
            return new Outcome(true, "No node would be left.");
        }
        if (!quorate) {
            return new Outcome(true, "Still no quorum: " + tally + ".");
        }
        if (left.hasEnoughVotes()) {
            return new Outcome(
                    false,
                    "Quorum would hold"
                            + (left.present() - device < left.needed() ? " while the quorum device votes" : "") + ": "
                            + tally + ".");
        }
        if (left.isQuorate()) {
            return new Outcome(
                    false,
                    "Quorum would hold, because the remaining half includes the tie breaker " + names.name(tieBreaker)
                            + ": " + tally + ".");
        }
        return new Outcome(
                true,
                "Quorum would be lost" + (downscale ? ", unless allow_downscale lowers the expected votes" : "") + ": "
                        + tally + ".");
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
            return withoutCount();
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

    private Outcome withoutCount() {
        return basis == Basis.NO_PROVIDER
                ? new Outcome(false, "No quorum provider is configured, so every node is always quorate.")
                : new Outcome(true, "Quorum cannot be predicted because this node does not count votes.");
    }

    private static String tally(long votes, long needed) {
        return votes + (votes == 1 ? " vote, " : " votes, ") + needed + " needed";
    }
}
