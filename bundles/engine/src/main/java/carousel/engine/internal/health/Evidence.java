package carousel.engine.internal.health;

import carousel.api.diagnosis.Diagnosis;
import carousel.api.diagnosis.HealthReport;
import carousel.api.diagnosis.Problem;
import carousel.api.internal.ClusterAssessment;
import carousel.api.internal.StopImpact;
import carousel.api.node.NodeNames;
import carousel.api.totem.FailoverTimes;
import carousel.common.quorum.RemainingQuorum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * What one query has collected from this node and its peers.
 *
 * @param exchangesReports whether the peers were asked
 */
record Evidence(Diagnosis diagnosis, LocalHealth.Snapshot own, HealthGroup.Responses others, boolean exchangesReports) {
    /** The kinds of problems with which the votes or the offers may be outdated, each with the reason to give. */
    private static final Map<String, String> UNCERTAIN = Map.of(
            "ring_halted",
            "The ring has halted.",
            "duplicate_node",
            "Two machines have one node id.",
            "no_report",
            "A member has not reported.");

    /**
     * Lists the problems, and predicts the impact of each member's stop.
     *
     * @param isSettled false while a ring forms, because the votes may then include a node that has left
     */
    ClusterAssessment assess(IntFunction<RemainingQuorum> quorumWithout, boolean hasSatellites, boolean isSettled) {
        NodeNames names = new NodeNames(diagnosis.nodeNames());
        List<Problem> problems = new ArrayList<>(ProblemList.of(
                names,
                diagnosis.localNodeId(),
                own.health(),
                others,
                exchangesReports ? diagnosis.members() : List.of()));
        NetworkProblems.expiredReports(diagnosis).ifPresent(problems::add);
        Map<Integer, NodeHealth> reports = new HashMap<>(others.byNode());
        reports.put(diagnosis.localNodeId(), own.health());
        Redundancy redundancy = new Redundancy(names, diagnosis.members(), reports, quorumWithout);
        if (hasSatellites && redundancy.lacks(LocalOffers.SATELLITES)) {
            problems.add(new Problem(
                    Problem.Severity.CRITICAL,
                    "satellites_lost",
                    "",
                    "No member is a parent of the satellites.",
                    "Run the bundle carousel.service.satellite, which the distribution full has."));
        }
        Optional<String> doubt = isSettled
                ? problems.stream()
                        .flatMap(problem -> Stream.ofNullable(UNCERTAIN.get(problem.kind())))
                        .findFirst()
                : Optional.of("A new ring is forming.");
        Map<Integer, StopImpact> impacts = new TreeMap<>();
        for (int nodeId : diagnosis.members()) {
            NodeHealth report = reports.get(nodeId);
            Optional<String> unknown = report != null && report.release().isEmpty()
                    ? Optional.of("The node's release does not list its services.")
                    : doubt;
            impacts.put(
                    nodeId,
                    unknown.map(reason -> StopImpact.unknown("The impact cannot be predicted. " + reason))
                            .orElseGet(() -> redundancy.without(nodeId)));
        }
        // An absent node or a critical problem already implies the loss of redundancy.
        if (diagnosis.members().containsAll(names.byId().keySet())
                && problems.stream()
                        .noneMatch(problem -> problem.severity() == Problem.Severity.CRITICAL
                                || UNCERTAIN.containsKey(problem.kind()))) {
            problems.addAll(redundancy.problems());
        }
        return new ClusterAssessment(
                new HealthReport(diagnosis, own.applications(), own.balancer(), own.maintenance(), problems),
                impacts,
                redundancy.spareServers(diagnosis.failover().times().guarantee() == FailoverTimes.Guarantee.NONE
                        && diagnosis.members().size() == 2));
    }
}
