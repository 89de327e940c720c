package carousel.api.internal;

import carousel.api.diagnosis.HealthReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster's health, and the impact of planned work on its services. Immutable.
 *
 * @param successors for each service, the ids of the nodes other than its owner that could provide it
 * @param spareServers the fewest usable successors of any service, or {@link Integer#MAX_VALUE} without services
 */
public record ClusterAssessment(
        HealthReport report, Prediction prediction, Map<ServiceId, List<Integer>> successors, int spareServers) {
    /** The engine's service, which works like {@link carousel.api.diagnosis.ClusterHealth}. */
    public interface Source {
        /** Queries all members, which examine their hosts for it. Does not block. */
        CompletableFuture<ClusterAssessment> assess();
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

    /** Returns the impact of any node's stop. */
    public StopImpact impactOf(int nodeId) {
        if (report.diagnosis().hasStoppedCleanly(nodeId)) {
            return new StopImpact(true, List.of(), List.of(), "It has already stopped.");
        }
        return report.diagnosis().members().contains(nodeId)
                ? prediction.of(Operation.STOP, Set.of(nodeId))
                : StopImpact.unknown("It is not in this node's ring, so its services are unknown.");
    }
}
