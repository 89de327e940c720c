package carousel.service.quorum.internal;

import carousel.api.config.QuorumConfiguration.TieBreakerNode;
import carousel.api.internal.SubsystemLog;
import java.util.function.IntPredicate;
import org.slf4j.Logger;

/** Decides whether this half of an even split stays quorate (services reference 4.4). */
final class TieBreaker {
    private static final Logger LOG = SubsystemLog.of("VOTEQ");

    private TieBreaker() {}

    /**
     * Returns whether the tie-breaker node is in this partition.
     *
     * @param isCounted tests whether a node is a member that has reported its votes
     */
    static boolean isInPartition(TieBreakerNode node, Partition partition, IntPredicate isCounted) {
        return switch (node.choice()) {
            case LOWEST -> isCounted.test(partition.lowestOfQuorate());
            case HIGHEST -> isCounted.test(partition.highestOfQuorate());
            case LIST -> isListedInPartition(node, partition);
        };
    }

    private static boolean isListedInPartition(TieBreakerNode node, Partition partition) {
        for (int nodeId : node.nodeIds()) {
            if (partition.has(nodeId)) {
                return true;
            }
            if (partition.wasMember(nodeId)) {
                LOG.debug(
                        "ATB_LIST found node {} in previous partition but not here, quorum denied",
                        Integer.toUnsignedString(nodeId));
                return false;
            }
        }
        return false;
    }
}
