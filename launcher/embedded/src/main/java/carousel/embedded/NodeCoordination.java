package carousel.embedded;

import carousel.api.cpg.Cpg;
import carousel.api.node.NodeStatus;
import carousel.blocks.Coordinator;
import carousel.blocks.internal.host.HostedCoordinator;
import carousel.blocks.internal.replication.NodeAddresses;
import carousel.blocks.internal.replication.Replica;
import carousel.embedded.internal.StateOptions;
import carousel.embedded.internal.members.NodeFiles;
import carousel.embedded.internal.members.RingMembers;
import carousel.text.Printable;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives the settings of a node's {@link Coordinator} from those of the node. */
final class NodeCoordination {
    private static final Logger LOG = LoggerFactory.getLogger(Carousel.class);

    private NodeCoordination() {}

    static Coordinator open(Cpg cpg, NodeStatus node, NodeHome home) {
        StateOptions options = home.options();
        home.members().ifPresent(RingMembers::awaitCallers);
        Collection<Integer> initialVoters = home.members().isPresent()
                ? home.members().get().initialVoters()
                : node.nodeNames().keySet();
        Coordinator.Builder builder = Coordinator.builder(cpg)
                .voters(initialVoters.stream().mapToInt(Integer::intValue).toArray())
                .revocationTimeout(options.revocationTimeout());
        String owner = "node " + Integer.toUnsignedString(node.nodeId()) + " of cluster \"" + node.clusterName() + "\"";
        home.dataDirectory()
                .ifPresentOrElse(
                        directory -> builder.dataDirectory(directory.resolve(NodeFiles.COORDINATOR_DIRECTORY), owner),
                        builder::inMemory);
        options.executor().ifPresent(builder::executor);
        options.operationTimeout().ifPresent(builder::operationTimeout);
        options.maxStateBytes().ifPresent(builder::maxStateBytes);
        Coordinator coordinator = builder.open();
        Replica replica = HostedCoordinator.of(coordinator).replica();
        home.members().ifPresent(members -> replica.restrict(members.restriction()));
        if (options.continuesAfterLoss()) {
            replica.enableAutoContinue();
            if (home.dataDirectory().isEmpty()) {
                LOG.warn("autoContinueAfterLoss is set, but the node has no data directory. If a majority of the voters"
                        + " is replaced while it still runs in another partition, both sides grant the same locks. Give"
                        + " each voter a data directory that outlives it (NodeBuilder.dataDirectory, or"
                        + " carousel.data-directory in Spring Boot).");
            }
        }
        return coordinator;
    }

    /** Makes a node that runs from a configuration file report the changes of the members, which it cannot follow. */
    static void warnOfChanges(HostedCoordinator coordinator) {
        AtomicLong reported = new AtomicLong();
        coordinator.onStatusChange(() -> {
            NodeAddresses addresses = coordinator.replica().status().addresses();
            if (addresses.version() > reported.getAndSet(addresses.version())) {
                LOG.warn(
                        "Another node has changed the members to {}. This node runs from a configuration file, so give"
                                + " that file the same nodelist and reload it",
                        Printable.of(addresses.byNode().toString()));
            }
        });
    }
}
