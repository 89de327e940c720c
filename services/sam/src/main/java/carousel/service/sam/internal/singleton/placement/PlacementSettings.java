package carousel.service.sam.internal.singleton.placement;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.QuorumConfiguration;
import carousel.api.internal.NodeNames;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The parts of corosync.conf that the placement depends on.
 *
 * @param nodeId this node
 * @param nodeIds all configured nodes
 * @param names the names of those nodes, for messages
 * @param witnessIds those of the nodes that keep the maintenance modes, but run no singleton
 * @param hasPlainVotes whether every quorum needs at least half of the nodes
 */
public record PlacementSettings(
        int nodeId, Set<Integer> nodeIds, NodeNames names, Set<Integer> witnessIds, boolean hasPlainVotes) {
    /** Creates the settings of a cluster with equal votes and no witness. */
    public PlacementSettings(int nodeId, Set<Integer> nodeIds, NodeNames names) {
        this(nodeId, nodeIds, names, Set.of(), true);
    }

    public static PlacementSettings of(ClusterConfiguration configuration) {
        Set<Integer> nodeIds =
                configuration.nodes().stream().map(NodeConfiguration::nodeId).collect(Collectors.toSet());
        return new PlacementSettings(
                configuration.totem().nodeId(),
                nodeIds,
                NodeNames.of(configuration),
                configuration.witnessIds(),
                hasPlainVotes(configuration.quorum(), nodeIds));
    }

    static boolean hasPlainVotes(QuorumConfiguration quorum, Set<Integer> nodeIds) {
        Long expectedVotes = quorum.expectedVotes();
        return quorum.provider() == QuorumConfiguration.Provider.VOTEQUORUM
                && quorum.device() == null
                && !quorum.lastManStanding()
                && !quorum.allowDownscale()
                && (expectedVotes == null || expectedVotes == nodeIds.size())
                && nodeIds.stream().allMatch(id -> quorum.nodeVotes().getOrDefault(id, quorum.votes()) == 1);
    }

    /** Returns whether every quorate ring is known to contain one of these nodes. */
    boolean overlapsEveryQuorum(Set<Integer> ids) {
        return hasPlainVotes && 2 * ids.stream().filter(nodeIds::contains).count() > nodeIds.size();
    }

    /** Returns whether this node is a witness. */
    public boolean isWitness() {
        return witnessIds.contains(nodeId);
    }
}
