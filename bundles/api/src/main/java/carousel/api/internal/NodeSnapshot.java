package carousel.api.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.node.NodeStatus;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.sam.ApplicationStatus;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.totem.RingState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Everything that one node knows about itself and its cluster at one moment. {@code carousel cluster status}, {@code
 * carousel doctor}, the console and the metrics render it. It never leaves the process. Immutable; no method blocks.
 *
 * @param configuration the running configuration, which includes secrets
 * @param status the ring and the links, read after the votes
 * @param diagnosis the state of the nodes and links, read before the votes
 * @param quorum the quorum provider's decision, or null if the quorum service is absent
 * @param votes the votes in effect, or null unless votequorum counts them
 * @param nodeVotes the votes of each node that votequorum knows; empty if they are unknown
 * @param parent a satellite's parent, or null on a ring member
 */
public record NodeSnapshot(
        ClusterConfiguration configuration,
        NodeStatus status,
        Diagnosis diagnosis,
        @Nullable QuorumState quorum,
        @Nullable VotequorumInfo votes,
        List<NodeVotes> nodeVotes,
        @Nullable ParentStatus parent,
        Services services) {

    /**
     * The engine's service. Its methods need no quorum, do not block and are thread-safe. Their futures do not complete
     * on the event loop, and fail if this node has stopped or does not respond.
     */
    public interface Source {
        /**
         * Queries this node's services and all members, which examine their hosts for it. A service or member that does
         * not respond within a few seconds becomes a problem in the snapshot.
         */
        CompletableFuture<NodeSnapshot> take();

        /** Returns a snapshot with {@link Services#UNKNOWN}, which no slow service or member delays. */
        CompletableFuture<NodeSnapshot> takeWithoutServices();
    }

    /**
     * The part that the services of all members contribute.
     *
     * @param applications this node's supervised applications, which include every singleton with its owner
     * @param balancer this node's load balancer
     * @param satellites null unless this node is a parent
     * @param hasPacemaker whether Pacemaker runs on any member
     * @param problems the problems of all nodes, apart from the findings of the diagnosis
     * @param successors for each service, the ids of the nodes other than its owner that could provide it
     * @param spareServers the fewest usable successors of any service, or {@link Integer#MAX_VALUE} without services
     */
    public record Services(
            List<ApplicationStatus> applications,
            BalancerStatus balancer,
            MaintenanceState maintenance,
            @Nullable SatelliteOverview satellites,
            boolean hasPacemaker,
            List<Problem> problems,
            Prediction prediction,
            Map<ServiceId, List<Integer>> successors,
            int spareServers) {

        /** The only problem of {@link #UNKNOWN}. */
        public static final Problem UNRESPONSIVE = new Problem(
                Problem.Severity.WARNING,
                "node_unresponsive",
                "",
                "The state of the services is unknown, because this node is starting, is stopping or does not respond.",
                "Try again. If this lasts, read the node's log.");

        /** Stands for services that have not reported. They are not healthy, and no stop is safe. */
        public static final Services UNKNOWN = new Services(
                List.of(),
                BalancerStatus.NONE,
                MaintenanceState.NONE,
                null,
                false,
                List.of(UNRESPONSIVE),
                (_, _) -> StopImpact.unknown(UNRESPONSIVE.message()),
                Map.of(),
                0);

        public Services {
            applications = List.copyOf(applications);
            problems = List.copyOf(problems);
        }

        /** Returns false for {@link #UNKNOWN}. */
        public boolean areKnown() {
            return !equals(UNKNOWN);
        }
    }

    /** The ways in which an administrator takes a node out of service. */
    public enum Operation {
        /** The node leaves the ring, and the others lack its votes. */
        STOP,
        /** The node keeps its votes, and gives up only some kinds of services. */
        STANDBY,
        /** The node leaves the cluster. The votes are not considered, because the expected votes change too. */
        REMOVAL
    }

    /** Predicts from the collected reports, without a further query. */
    public interface Prediction {
        /** Returns the impact of an operation on these members of the ring together. */
        StopImpact of(Operation operation, Set<Integer> nodeIds);
    }

    /** Returns a copy with this state of the services. */
    public NodeSnapshot with(Services others) {
        return new NodeSnapshot(configuration, status, diagnosis, quorum, votes, nodeVotes, parent, others);
    }

    /** Returns the names of the configured nodes. */
    public NodeNames names() {
        return NodeNames.of(status);
    }

    /** Returns false while a ring forms. The votes may then include a node that has left. */
    public boolean isSettled() {
        return status.synchronised()
                && status.ring().state() == RingState.OPERATIONAL
                && status.ring().members().equals(diagnosis.members());
    }

    /** Returns the complete list of problems, the most urgent first. */
    public List<Problem> problems() {
        return diagnosis.problems(services.problems());
    }

    /** Returns the impact of an operation on these members of the ring together. */
    public StopImpact impactOf(Operation operation, Set<Integer> nodeIds) {
        return services.prediction().of(operation, nodeIds);
    }

    /** Returns the impact of any node's stop, as {@code carousel cluster ok-to-stop} reports it. */
    public StopImpact impactOf(int nodeId) {
        if (diagnosis.hasStoppedCleanly(nodeId)) {
            return new StopImpact(true, List.of(), List.of(), "It has already stopped.");
        }
        return diagnosis.members().contains(nodeId)
                ? impactOf(Operation.STOP, Set.of(nodeId))
                : StopImpact.unknown("It is not in this node's ring, so its services are unknown.");
    }
}
