package carousel.service.sam.internal.singleton;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.QuorumConfiguration;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The parts of corosync.conf that the placement depends on.
 *
 * @param nodeId this node
 * @param nodeIds all configured nodes
 * @param quorumSkewMillis how long an isolated node may stay quorate after the others have formed a ring without it
 * @param isTwoNode whether both nodes stay quorate when they are partitioned
 */
public record PlacementSettings(int nodeId, Set<Integer> nodeIds, long quorumSkewMillis, boolean isTwoNode) {
    /**
     * The time from a loss of quorum to SIGKILL. It is a constant, because a node cannot know the {@code stop_timeout}
     * in the file of an unreachable node.
     */
    static final long FORCED_STOP_MILLIS = 2000;

    /** Allows for scheduling delays, and for the kernel to terminate the processes. */
    private static final long MARGIN_MILLIS = 1000;

    public static PlacementSettings of(ClusterConfiguration configuration) {
        // The skew is usually below a third of the token timeout. A firewall that rejects packets adds a token timeout,
        // because only the majority takes it for a crash. With Corosync's timing, a minority may need another round of
        // consensus. A node also keeps its previous quorum while it waits for the vote of a quorum device.
        long skewMillis = Math.max(
                configuration.totem().tokenMillis() * 4 / 3,
                configuration.totem().consensusMillis());
        QuorumConfiguration.Device device = configuration.quorum().device();
        if (device != null) {
            skewMillis += Math.max(device.syncTimeoutMillis(), device.timeoutMillis());
        }
        Set<Integer> nodeIds =
                configuration.nodes().stream().map(NodeConfiguration::nodeId).collect(Collectors.toSet());
        boolean isTwoNode = configuration.quorum().twoNode() && device == null && nodeIds.size() <= 2;
        return new PlacementSettings(configuration.totem().nodeId(), nodeIds, skewMillis, isTwoNode);
    }

    /** Returns the time after which an absent node has stopped its instances, unless it is frozen. */
    long takeoverDelayMillis() {
        return quorumSkewMillis + FORCED_STOP_MILLIS + MARGIN_MILLIS;
    }
}
