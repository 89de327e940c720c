package carousel.service.quorum.internal;

import carousel.api.config.QuorumConfiguration;
import carousel.api.config.QuorumConfiguration.TieBreakerNode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The quorum settings that are read at startup and not affected by reloads (votequorum(5), "VARIOUS NOTES"). The only
 * later change is that last man standing is disabled permanently when a node has more than one vote.
 *
 * @param waitForAll {@code wait_for_all}, or null if it follows {@code two_node}, also on each reload
 * @param hasTieBreakerKey whether {@code auto_tie_breaker} is set, even if its node setting is invalid
 * @param tieBreaker null if neither half wins an even split
 * @param lastManStanding {@code last_man_standing}
 * @param lastManStandingWindowMillis how long the remaining members must be stable before expected votes are lowered
 * @param allowDownscale whether a node that leaves cleanly lowers the expected votes
 * @param tracking whether the highest expected votes persist across restarts
 */
record StartRules(
        @Nullable Boolean waitForAll,
        boolean hasTieBreakerKey,
        @Nullable TieBreakerNode tieBreaker,
        boolean lastManStanding,
        long lastManStandingWindowMillis,
        boolean allowDownscale,
        boolean tracking) {

    static StartRules of(QuorumConfiguration quorum, Consumer<String> warnings) {
        return new StartRules(
                quorum.waitForAll(),
                quorum.autoTieBreaker(),
                tieBreaker(quorum, warnings),
                quorum.lastManStanding(),
                quorum.lastManStandingWindowMillis(),
                quorum.allowDownscale(),
                quorum.allowDownscale() || quorum.expectedVotesTracking());
    }

    StartRules withoutLastManStanding() {
        return new StartRules(
                waitForAll, hasTieBreakerKey, tieBreaker, false, lastManStandingWindowMillis, allowDownscale, tracking);
    }

    private static @Nullable TieBreakerNode tieBreaker(QuorumConfiguration quorum, Consumer<String> warnings) {
        TieBreakerNode node = quorum.tieBreakerNode();
        if (!quorum.autoTieBreaker()) {
            if (node.choice() != TieBreakerNode.Choice.LOWEST) {
                warnings.accept("auto_tie_breaker_node: is meaningless if auto_tie_breaker is set to 0");
            }
            return null;
        }
        if (node.choice() == TieBreakerNode.Choice.LIST && node.nodeIds().isEmpty()) {
            warnings.accept(
                    "auto_tie_breaker_nodes is not valid. It must be 'lowest', 'highest' or a space-separated list of"
                            + " node IDs. auto_tie_breaker is disabled");
            return null;
        }
        return node;
    }
}
