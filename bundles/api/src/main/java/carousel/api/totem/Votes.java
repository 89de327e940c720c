package carousel.api.totem;

import java.util.Map;

/**
 * The votes of a cluster, as the quorum service counts them. The ring uses them for the lease and for failure
 * detection, and has no count of its own. Instances are immutable.
 *
 * @param rule how quorum is decided
 * @param byNode the votes of each node, by node id. A node that is missing has no vote
 * @param majority the smallest number of votes that two partitions cannot both have. With {@link Rule#MAJORITY}, this
 *     is the quorum
 * @param deviceWaitMillis how long a node keeps its previous quorum while it waits for its quorum device, or 0
 */
public record Votes(Rule rule, Map<Integer, Long> byNode, long majority, long deviceWaitMillis) {
    /** The ways in which quorum is decided. */
    public enum Rule {
        /** Only a partition with a majority of the votes is quorate. */
        MAJORITY,
        /** Each of two nodes is quorate alone ({@code two_node}). */
        TWO_NODE,
        /** A quorum device has votes. */
        DEVICE,
        /**
         * A partition without a majority can be quorate, through {@code auto_tie_breaker}, {@code last_man_standing},
         * {@code allow_downscale} or the provider {@code corosync_ykd}.
         */
        TIE_BREAKER,
        /** There is no quorum provider, so every partition is quorate. */
        NO_PROVIDER
    }

    /** Makes an immutable copy of {@code byNode}. */
    public Votes {
        byNode = Map.copyOf(byNode);
    }

    /** Returns the votes of a node, or 0 if it is unknown. */
    public long of(int nodeId) {
        return byNode.getOrDefault(nodeId, 0L);
    }
}
