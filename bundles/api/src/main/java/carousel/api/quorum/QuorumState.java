package carousel.api.quorum;

import carousel.api.totem.RingId;
import java.util.List;

/**
 * The quorum provider's decision for this node's partition.
 *
 * @param provided whether a quorum provider is configured. Without a provider, every node is quorate
 * @param quorate whether the partition has quorum
 * @param ring the ring that the decision applies to, or {@link RingId#NONE} before the first ring
 * @param members the node ids that were counted, in ascending order; empty before the first ring
 */
public record QuorumState(boolean provided, boolean quorate, RingId ring, List<Integer> members) {
    /** The state of a node that is not running or has not decided yet. It is not quorate. */
    public static final QuorumState UNDECIDED = new QuorumState(true, false, RingId.NONE, List.of());
}
