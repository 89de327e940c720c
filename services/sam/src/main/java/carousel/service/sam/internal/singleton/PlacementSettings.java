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
 * @param witnessIds those of the nodes that keep the maintenance modes, but run no singleton
 */
public record PlacementSettings(int nodeId, Set<Integer> nodeIds, NodeNames names, Set<Integer> witnessIds) {
    /** Creates the settings of a cluster without a witness. */
    public PlacementSettings(int nodeId, Set<Integer> nodeIds, NodeNames names) {
        this(nodeId, nodeIds, names, Set.of());
    }

    /** Creates the settings of nodes without names. */
    public PlacementSettings(int nodeId, Set<Integer> nodeIds) {
        this(nodeId, nodeIds, NodeNames.NONE);
    }

    public static PlacementSettings of(ClusterConfiguration configuration) {
        Set<Integer> nodeIds =
                configuration.nodes().stream().map(NodeConfiguration::nodeId).collect(Collectors.toSet());
        return new PlacementSettings(
                configuration.totem().nodeId(), nodeIds, NodeNames.of(configuration), configuration.witnessIds());
    }

    /** Returns whether this node is a witness. */
    public boolean isWitness() {
        return witnessIds.contains(nodeId);
    }
}
