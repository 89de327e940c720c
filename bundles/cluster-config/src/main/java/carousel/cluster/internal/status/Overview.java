package carousel.cluster.internal.status;

import carousel.api.diagnosis.Problem;
import carousel.api.internal.ClusterAssessment;
import carousel.api.internal.StopImpact;
import carousel.api.knet.LinkStatus;
import carousel.api.maglev.BalancerStatus;
import carousel.api.maintenance.MaintenanceState;
import carousel.api.node.NodeNames;
import carousel.api.sam.ApplicationStatus;
import carousel.api.satellite.SatelliteStatus;
import carousel.cluster.internal.ClusterStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Everything that {@code cluster status} shows.
 *
 * @param quorum the votes that are in effect, or null if the quorum service is absent
 * @param links this node's links to its peers
 * @param assessment null if the node is starting or stopping, or does not respond
 * @param managed the members' versions of the configuration, or null if {@code carousel cluster} is not in use
 * @param satellites empty unless this node is a parent
 */
record Overview(
        String clusterName,
        int localId,
        List<NodeRow> nodes,
        @Nullable Votes quorum,
        List<LinkStatus> links,
        @Nullable ClusterAssessment assessment,
        @Nullable ClusterStatus managed,
        List<SatelliteStatus> satellites) {
    static final Problem UNKNOWN = new Problem(
            Problem.Severity.WARNING,
            "node_unresponsive",
            "",
            "The state of the services is unknown, because this node is starting, is stopping or does not respond.",
            "Try again. If this lasts, read the node's log.");

    record NodeRow(int id, String name, List<String> addresses, long votes, boolean isInRing, boolean isWitness) {}

    /** The quorum provider's decision. The numbers are 0 without votequorum. */
    record Votes(boolean isQuorate, long present, long expected, long needed) {}

    /** Returns the number of connected satellites, by the id of their parent. */
    SortedMap<Integer, Long> satellitesByParent() {
        return satellites.stream()
                .filter(satellite -> satellite.parentId() != 0)
                .collect(Collectors.groupingBy(SatelliteStatus::parentId, TreeMap::new, Collectors.counting()));
    }

    long connectedSatellites() {
        return satellites.stream()
                .filter(satellite -> satellite.parentId() != 0)
                .count();
    }

    NodeNames names() {
        return new NodeNames(nodes.stream().collect(Collectors.toMap(NodeRow::id, NodeRow::name, (one, same) -> one)));
    }

    List<ApplicationStatus> applications() {
        return assessment == null ? List.of() : assessment.report().applications();
    }

    BalancerStatus balancer() {
        return assessment == null ? BalancerStatus.NONE : assessment.report().balancer();
    }

    MaintenanceState maintenance() {
        return assessment == null ? MaintenanceState.NONE : assessment.report().maintenance();
    }

    StopImpact impactOf(int nodeId) {
        return assessment == null ? StopImpact.unknown(UNKNOWN.message()) : assessment.impactOf(nodeId);
    }

    boolean hasStoppedCleanly(int nodeId) {
        return assessment != null && assessment.report().diagnosis().hasStoppedCleanly(nodeId);
    }

    List<LinkStatus> linksTo(int nodeId) {
        return links.stream()
                .filter(link -> link.hostId() == nodeId && nodeId != localId)
                .sorted(Comparator.comparingInt(LinkStatus::linkNumber))
                .toList();
    }

    static String stateOf(LinkStatus link) {
        return !link.enabled() ? "off" : link.connected() ? "up" : "down";
    }

    /** Returns the cluster's list of problems, with those that only a query on the members' TCP port reveals. */
    List<Problem> problems() {
        List<Problem> shared =
                assessment == null ? List.of(UNKNOWN) : assessment.report().problems();
        List<Problem> all = new ArrayList<>(shared);
        for (String message : managed == null ? List.<String>of() : managed.messages()) {
            // The two lists name the nodes differently before the colon.
            String text = message.substring(message.indexOf(": ") + 1).strip();
            if (shared.stream().noneMatch(problem -> problem.message().endsWith(text))) {
                all.add(ConfigurationProblems.problem(message));
            }
        }
        all.sort(Comparator.comparing(Problem::severity));
        return all;
    }
}
