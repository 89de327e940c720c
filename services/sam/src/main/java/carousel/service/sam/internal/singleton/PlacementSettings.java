package carousel.service.sam.internal.singleton;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.node.NodeNames;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The parts of corosync.conf that the placement depends on.
 *
 * @param nodeId this node
 * @param nodeIds all configured nodes
 * @param names the names of those nodes, for messages
 */
public record PlacementSettings(int nodeId, Set<Integer> nodeIds, NodeNames names) {
    /** Creates the settings of nodes without names. */
    public PlacementSettings(int nodeId, Set<Integer> nodeIds) {
        this(nodeId, nodeIds, NodeNames.NONE);
    }

    public static PlacementSettings of(ClusterConfiguration configuration) {
        Set<Integer> nodeIds =
                configuration.nodes().stream().map(NodeConfiguration::nodeId).collect(Collectors.toSet());
        return new PlacementSettings(configuration.totem().nodeId(), nodeIds, NodeNames.of(configuration));
    }
}
