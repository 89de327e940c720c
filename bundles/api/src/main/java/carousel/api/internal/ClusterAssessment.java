package carousel.api.internal;

import carousel.api.diagnosis.HealthReport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster's health, and the impact of each member's stop. Immutable.
 *
 * @param impacts by node id, for the members of the ring
 * @param spareServers the fewest usable successors of any service, or {@link Integer#MAX_VALUE} without services
 */
public record ClusterAssessment(HealthReport report, Map<Integer, StopImpact> impacts, int spareServers) {
    /** The engine's service, which works like {@link carousel.api.diagnosis.ClusterHealth}. */
    public interface Source {
        /** Queries all members, without blocking. */
        CompletableFuture<ClusterAssessment> assess();
    }

    /** Returns the impact of any node's stop. */
    public StopImpact impactOf(int nodeId) {
        if (report.diagnosis().hasStoppedCleanly(nodeId)) {
            return new StopImpact(true, List.of(), List.of(), List.of(), "It has already stopped.");
        }
        return impacts.getOrDefault(
                nodeId, StopImpact.unknown("It is not in this node's ring, so its services are unknown."));
    }
}
