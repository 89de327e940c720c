package carousel.engine.internal.health;

import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.ServiceId;
import carousel.api.internal.StopImpact;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.totem.FailoverTimes;
import carousel.common.quorum.RemainingQuorum;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What one query has collected from this node and its peers.
 *
 * @param ring the snapshot without the services, taken after they have reported
 * @param exchangesReports whether the peers were asked
 */
record Evidence(NodeSnapshot ring, LocalHealth.Result own, HealthGroup.Responses others, boolean exchangesReports) {
    /** The kinds of problems with which the votes or the offers may be outdated, each with the reason to give. */
    private static final Map<String, String> UNCERTAIN = Map.of(
            "ring_halted",
            "The ring has halted.",
            "duplicate_node",
            "Two machines have one node id.",
            "no_report",
            "A member has not reported.");

    /** The bundle that reports the voters of locks and maps. */
    private static final String SHELL_BUNDLE = "carousel.shell";

    private static final Problem NO_PARENT = new Problem(
            Problem.Severity.CRITICAL,
            "satellites_lost",
            "",
            "No member is a parent of the satellites.",
            "A parent needs a join secret or certificates, and the bundle carousel.service.satellite, which the"
                    + " distribution full has.");

    /**
     * Lists the problems, and predicts the impact of planned work.
     *
     * @param needsParent whether the configuration lists satellites
     */
    NodeSnapshot assess(
            Function<Set<Integer>, RemainingQuorum> quorumWithout,
            boolean needsParent,
            @Nullable SatelliteOverview satellites,
            boolean hasPacemaker) {
        NodeNames names = ring.names();
        Redundancy redundancy = new Redundancy(names, ring.diagnosis().members(), offersOfMembers(), quorumWithout);
        List<Problem> problems = reportedProblems(names);
        if (needsParent && redundancy.lacks(ServiceId.SATELLITES)) {
            problems.add(NO_PARENT);
        }
        redundancy.stopping().forEach(nodeId -> problems.add(shuttingDown(nodeId, names)));
        if (redundancy.stopping().isEmpty() && !explainsLostRedundancy(problems)) {
            problems.addAll(redundancy.problems());
        }
        Map<ServiceId, List<Integer>> successors = redundancy.successors();
        NodeSnapshot.Prediction prediction = prediction(redundancy, problems);
        return ring.with(new NodeSnapshot.Services(
                own.applications(),
                own.balancer(),
                own.maintenance(),
                satellites,
                hasPacemaker,
                problems,
                hasPacemaker ? DetectionProblems.underPacemaker(prediction, !successors.isEmpty()) : prediction,
                successors,
                redundancy.spareServers(isTwoNode())));
    }

    private Map<Integer, NodeOffers> offersOfMembers() {
        Map<Integer, NodeOffers> offers = new HashMap<>();
        others.byNode().forEach((nodeId, report) -> offers.put(nodeId, report.offers()));
        offers.put(ring.diagnosis().localNodeId(), own.health().offers());
        offers.keySet().retainAll(ring.diagnosis().members());
        return offers;
    }

    private List<Problem> reportedProblems(NodeNames names) {
        List<Integer> asked = exchangesReports ? ring.diagnosis().members() : List.of();
        List<Problem> problems =
                new ArrayList<>(ProblemList.of(names, ring.diagnosis().localNodeId(), own.health(), others, asked));
        NetworkProblems.expiredReports(ring.diagnosis()).ifPresent(problems::add);
        return problems;
    }

    private static Problem shuttingDown(int nodeId, NodeNames names) {
        return new Problem(
                Problem.Severity.WARNING,
                "node_stopping",
                names.name(nodeId),
                List.of(nodeId),
                names.describe(nodeId) + " is shutting down.",
                "Stop no other node until it is back.");
    }

    /** Returns whether an absent node or another problem makes a warning about redundancy superfluous. */
    private boolean explainsLostRedundancy(List<Problem> problems) {
        if (!ring.diagnosis().members().containsAll(ring.diagnosis().nodeNames().keySet())) {
            return true;
        }
        return problems.stream()
                .anyMatch(problem ->
                        problem.severity() == Problem.Severity.CRITICAL || UNCERTAIN.containsKey(problem.kind()));
    }

    private Optional<String> reasonNotToPredict(List<Problem> problems) {
        if (!ring.isSettled()) {
            return Optional.of("A new ring is forming.");
        }
        for (Problem problem : problems) {
            String reason = UNCERTAIN.get(problem.kind());
            if (reason != null) {
                return Optional.of(reason);
            }
        }
        return Optional.empty();
    }

    private NodeSnapshot.Prediction prediction(Redundancy redundancy, List<Problem> problems) {
        Optional<String> reasonNotToPredict = reasonNotToPredict(problems);
        if (reasonNotToPredict.isPresent()) {
            return (operation, nodeIds) -> Redundancy.unknown(reasonNotToPredict.get());
        }
        Set<ServiceId> frozen = own.maintenance().frozen().stream()
                .map(name -> new ServiceId(ServiceId.Kind.SINGLETON, name))
                .collect(Collectors.toSet());
        return (operation, nodeIds) -> {
            StopImpact impact = redundancy.of(operation, nodeIds, frozen);
            return operation == NodeSnapshot.Operation.STOP && impact.isSafe()
                    ? lostMajority(nodeIds, redundancy)
                            .or(() -> riskToCoordinators(problems, nodeIds))
                            .orElse(impact)
                    : impact;
        };
    }

    /** Locks and maps have their own majority, in which a node of the ring counts only while its coordinator runs. */
    private Optional<StopImpact> lostMajority(Set<Integer> stopped, Redundancy redundancy) {
        if (own.health().own().stream()
                .anyMatch(problem -> problem.kind().equals("bundle_unresponsive")
                        && problem.subject().equals(SHELL_BUNDLE))) {
            return Optional.of(Redundancy.unknown("The voters of locks and maps have not been reported."));
        }
        Set<Integer> gone = new HashSet<>(stopped);
        gone.addAll(redundancy.stopping());
        return own.voterGroups().stream()
                .filter(group -> !Collections.disjoint(group.reachable(), stopped) && !group.keepsMajorityWithout(gone))
                .findFirst()
                .map(group -> new StopImpact(
                        false,
                        List.of(),
                        List.of(),
                        "The locks and maps of the group \"" + group.name() + "\" would lose their majority. "
                                + "\"carousel coordinator members\" shows the voters."));
    }

    /** Uses the other nodes' problems, because this node does not know the voters of a group in which it is no member. */
    private Optional<StopImpact> riskToCoordinators(List<Problem> problems, Set<Integer> stopped) {
        return problems.stream()
                .filter(problem -> problem.kind().equals("coordinator_down"))
                .flatMap(problem -> problem.nodeIds().stream())
                .filter(nodeId -> !stopped.contains(nodeId))
                .findFirst()
                .map(nodeId -> Redundancy.unknown("The locks and maps of "
                        + ring.names().name(nodeId) + " are unavailable, so the others could lose their majority."));
    }

    private boolean isTwoNode() {
        return ring.diagnosis().members().size() == 2
                && ring.diagnosis().failover().times().guarantee() == FailoverTimes.Guarantee.NONE;
    }
}
