package carousel.service.sam.internal.singleton;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The parts of corosync.conf that the placement depends on.
 *
 * @param nodeId this node
 * @param nodeIds all configured nodes
 */
public record PlacementSettings(int nodeId, Set<Integer> nodeIds) {
    public static PlacementSettings of(ClusterConfiguration configuration) {
        Set<Integer> nodeIds =
                configuration.nodes().stream().map(NodeConfiguration::nodeId).collect(Collectors.toSet());
        return new PlacementSettings(configuration.totem().nodeId(), nodeIds);
    }
}
