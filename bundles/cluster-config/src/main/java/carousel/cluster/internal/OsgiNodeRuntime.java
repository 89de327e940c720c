package carousel.cluster.internal;

import carousel.api.cfg.Cfg;
import carousel.api.cfg.ReloadResult;
import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ConfigurationException;
import carousel.api.config.ConfigurationProblem;
import carousel.api.config.NodeConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.crypto.ClusterSecret;
import carousel.api.internal.ApplicationStops;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.StopImpact;
import carousel.api.internal.config.ConfigurationReader;
import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.internal.maintenance.Maintenance;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.Votequorum;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.Sam;
import carousel.cluster.internal.protocol.NodeRuntime;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.ListedNode;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.OtherManagers;
import carousel.cluster.internal.store.Revision;
import carousel.common.log.Futures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the change protocol to the node in this framework. */
record OsgiNodeRuntime(NodeServices services, NodeStore store) implements NodeRuntime {
    private static final Logger LOG = LoggerFactory.getLogger("CFG");
    private static final Duration RING_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration KILL_REPORT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    @Override
    public Ring ring() {
        try {
            NodeStatus status = NodeServices.await(services.get(Node.class).status());
            return new Ring(
                    Set.copyOf(status.ring().members()),
                    votes().stream()
                            .anyMatch(node -> node.state() == NodeVotes.State.MEMBER
                                    && node.device().castsVote()));
        } catch (ClusterException e) {
            return new Ring(Set.of(), false);
        }
    }

    @Override
    public boolean hasQuorum() {
        return services.find(Quorum.class, null)
                .filter(quorum -> NodeServices.poll(
                        QUORUM_TIMEOUT, POLL_INTERVAL, () -> quorum.state().quorate()))
                .isPresent();
    }

    @Override
    public boolean hasStoppedCleanly(int nodeId) {
        try {
            return NodeServices.await(Diagnosis.of(services.get(Node.class))).hasStoppedCleanly(nodeId);
        } catch (ClusterException e) {
            return false; // This node is starting or stopping.
        }
    }

    private List<NodeVotes> votes() {
        try {
            return NodeServices.await(services.get(Votequorum.class).nodes());
        } catch (ClusterException e) {
            return List.of(); // The cluster does not use votequorum.
        }
    }

    @Override
    public Validation validate(ConfigText text, Path keyFile, boolean isForced) throws ClusterException {
        OtherManagers.checkFiles(store, keyFile);
        return new CandidateCheck(services, store).run(text, keyFile, ring().members(), isForced);
    }

    @Override
    public boolean isRunning(Revision revision) {
        try {
            ClusterConfiguration running = services.running();
            return ConfigText.number(Optional.ofNullable(running.keys().get("totem.config_version")), 0)
                            == revision.text().version()
                    && running.key().equals(ClusterSecret.of(revision.key().array()));
        } catch (ClusterException e) {
            return false;
        }
    }

    @Override
    public void activate(Revision revision) throws ClusterException {
        ReloadPlan plan;
        try {
            plan = services.get(ConfigurationReader.class).reread(services.running(), services.nodeName());
        } catch (ConfigurationException e) {
            throw new ClusterException(String.valueOf(e.getMessage()));
        }
        // A removed node must leave first: cutting its links would stall the ring, and its vote would stay expected.
        List<Integer> removed =
                plan.removedNodes().stream().map(NodeConfiguration::nodeId).toList();
        BooleanSupplier haveLeft = () -> Collections.disjoint(ring().members(), removed)
                && countedVotes().keySet().stream().noneMatch(removed::contains);
        boolean leftInTime = NodeServices.poll(RING_TIMEOUT, POLL_INTERVAL, haveLeft);
        awaitVotesOfNewNodes(plan, revision);
        Node node = services.get(Node.class);
        if (plan.cryptoChanged()) {
            reloadRing();
        } else {
            NodeServices.await(node.reloadLocally());
        }
        if (!leftInTime) {
            for (int nodeId : removed) {
                NodeServices.await(node.excludeMember(nodeId));
            }
            NodeServices.poll(RING_TIMEOUT, POLL_INTERVAL, haveLeft);
            NodeServices.await(node.reloadLocally());
        }
    }

    /** Lets a promoted node announce its vote before this node expects it. The reverse order would interrupt quorum. */
    private void awaitVotesOfNewNodes(ReloadPlan plan, Revision revision) {
        Map<Integer, Long> before = plan.running().quorum().nodeVotes();
        List<Integer> promoted = ListedNode.all(revision.text()).stream()
                .filter(node -> node.votes() > 0 && before.getOrDefault(node.id(), 0L) == 0)
                .map(ListedNode::id)
                .toList();
        if (!promoted.contains(plan.running().local().nodeId())) {
            NodeServices.poll(
                    RING_TIMEOUT,
                    POLL_INTERVAL,
                    () -> promoted.stream().allMatch(id -> countedVotes().getOrDefault(id, 1L) > 0));
        }
    }

    private Map<Integer, Long> countedVotes() {
        return votes().stream()
                .filter(node -> node.state() == NodeVotes.State.MEMBER)
                .collect(Collectors.toMap(NodeVotes::nodeId, NodeVotes::votes));
    }

    @Override
    public void reloadRing() throws ClusterException {
        ReloadResult result = NodeServices.await(services.get(Cfg.class).reload());
        if (!result.isApplied()) {
            throw new ClusterException(result.problems().stream()
                    .map(ConfigurationProblem::toString)
                    .collect(Collectors.joining("\n")));
        }
    }

    @Override
    public StopImpact impactOfRemoval(Set<Integer> nodeIds) {
        try {
            return NodeServices.await(services.get(NodeSnapshot.Source.class).take())
                    .impactOf(NodeSnapshot.Operation.REMOVAL, nodeIds);
        } catch (ClusterException e) {
            return StopImpact.unknown(e.reason());
        }
    }

    @Override
    public void evacuate(int nodeId) throws ClusterException {
        Optional<Sam> sam = services.find(Sam.class, null);
        if (sam.isEmpty()
                || NodeServices.await(sam.get().applications()).stream()
                        .map(ApplicationStatus::singleton)
                        .noneMatch(singleton -> singleton != null && singleton.ownerNodeId() == nodeId)) {
            return;
        }
        MaintenanceRequest standby = new MaintenanceRequest(MaintenanceRequest.Action.STANDBY, "", nodeId, true);
        ApplicationStops.Watch kills = services.find(ApplicationStops.class, null)
                .map(ApplicationStops::watchCluster)
                .orElse(ApplicationStops.Watch.NONE);
        List<String> faults = new ArrayList<>();
        try {
            services.get(Maintenance.class).change(standby).get(); // The singletons' own timeouts limit the wait.
        } catch (ExecutionException e) {
            faults.add(String.valueOf(Futures.cause(e).getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException("The operation was interrupted. The node is in standby, and was not removed.");
        }
        // The removal takes the node's problems out of the status, so this is the only report of a kill.
        kills.await(KILL_REPORT_TIMEOUT).forEach(problem -> faults.add(problem.message()));
        if (!faults.isEmpty()) {
            throw new ClusterException(String.join(" ", faults));
        }
    }

    @Override
    public void stop() {
        services.find(IntConsumer.class, "(carousel.exit=true)")
                .ifPresentOrElse(
                        exit -> exit.accept(0),
                        () -> LOG.error("The removed node cannot stop itself. Stop the application that hosts it"));
    }
}
