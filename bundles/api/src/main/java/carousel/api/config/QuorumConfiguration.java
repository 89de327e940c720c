package carousel.api.config;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code quorum} of corosync.conf (votequorum(5), config reference 4.4). These are the configured values;
 * votequorum derives the effective ones. Votes are unsigned 32-bit numbers.
 *
 * @param provider {@code provider}
 * @param expectedVotes {@code expected_votes}, or null to use the votes in the nodelist
 * @param votes {@code votes}, this node's votes if there is no nodelist; default 1
 * @param nodeVotes {@code quorum_votes} by node id; default 1
 * @param twoNode {@code two_node}
 * @param waitForAll {@code wait_for_all}, or null to use the value of {@code two_node}
 * @param autoTieBreaker {@code auto_tie_breaker}
 * @param tieBreakerNode {@code auto_tie_breaker_node}
 * @param lastManStanding {@code last_man_standing}
 * @param lastManStandingWindowMillis {@code last_man_standing_window}, default 10000
 * @param allowDownscale {@code allow_downscale}
 * @param expectedVotesTracking {@code expected_votes_tracking}
 * @param device {@code quorum.device}, or null if its {@code model} is not set
 */
public record QuorumConfiguration(
        Provider provider,
        @Nullable Long expectedVotes,
        long votes,
        SortedMap<Integer, Long> nodeVotes,
        boolean twoNode,
        @Nullable Boolean waitForAll,
        boolean autoTieBreaker,
        TieBreakerNode tieBreakerNode,
        boolean lastManStanding,
        long lastManStandingWindowMillis,
        boolean allowDownscale,
        boolean expectedVotesTracking,
        @Nullable Device device) {

    /** The algorithm that decides quorum. */
    public enum Provider {
        /** No quorum provider is configured, so every node is quorate. */
        NONE,
        /** Vote counting: {@code corosync_votequorum}. */
        VOTEQUORUM,
        /** The older dynamic voting algorithm of Yeger Lotem, Keidar and Dolev: {@code corosync_ykd}. */
        YKD
    }

    /**
     * Selects the node whose partition stays quorate after an even split.
     *
     * @param choice how the node is selected
     * @param nodeIds the candidates for {@link Choice#LIST}, in order; the first one that is present decides
     */
    public record TieBreakerNode(Choice choice, List<Integer> nodeIds) {
        /** How the tie-breaker node is selected. */
        public enum Choice {
            /** The node with the lowest id. This is the default. */
            LOWEST,
            /** The node with the highest id. */
            HIGHEST,
            /** A node from a configured list. */
            LIST
        }
    }

    /**
     * The settings of the quorum device (corosync-qdevice(8), config reference 4.5). The keys {@code net.*} and {@code
     * heuristics.*} are read only by the device itself.
     *
     * @param model {@code model}
     * @param votes {@code votes}, or null to derive them from the nodes' votes
     * @param timeoutMillis {@code timeout}, the maximum time between two polls by the device; default 10000
     * @param syncTimeoutMillis {@code sync_timeout}, how long a synchronisation waits for the device; default 30000
     * @param masterWins {@code master_wins}, or null to let the device decide
     */
    public record Device(
            String model,
            @Nullable Long votes,
            long timeoutMillis,
            long syncTimeoutMillis,
            @Nullable Boolean masterWins) {}

    /** Returns the settings that apply if the file has no {@code quorum} section. */
    public static QuorumConfiguration none() {
        return new QuorumConfiguration(
                Provider.NONE,
                null,
                1,
                new TreeMap<>(),
                false,
                null,
                false,
                new TieBreakerNode(TieBreakerNode.Choice.LOWEST, List.of()),
                false,
                10_000,
                false,
                false,
                null);
    }
}
