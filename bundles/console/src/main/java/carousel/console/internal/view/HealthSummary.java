package carousel.console.internal.view;

import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.ServiceId;
import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.knet.Route;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.SingletonStatus;
import carousel.api.totem.QuarantinedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The cluster's list of problems and the state of its services, as the web console shows them.
 *
 * @param faults the most urgent faults
 * @param faultCount the number of all faults
 * @param checked false until the services have reported for the first time
 * @param quarantined the ids of the quarantined nodes
 * @param hasMaintenance whether the cluster has a service that the standby of a node affects
 */
record HealthSummary(
        List<Fault> faults,
        int faultCount,
        List<Fault> notes,
        boolean checked,
        List<Relay> relays,
        List<Integer> quarantined,
        List<Singleton> singletons,
        List<Successors> successors,
        List<BalancerStatus.Floating> floating,
        MaintenanceState maintenance,
        boolean hasMaintenance) {
    private static final int MAX_FAULTS = 20;

    record Fault(String message, String advice, boolean critical) {}

    /** Node {@code from} sends its packets for node {@code to} through node {@code via}. */
    record Relay(int from, int to, int via) {}

    record Singleton(String name, int ownerNodeId, String phase) {}

    /** The nodes that could take a singleton over. A witness knows them too, although it has no singletons. */
    record Successors(String singleton, List<Integer> nodeIds) {}

    /**
     * @param isPending whether the services are unknown only because their query is running, which is no fault
     * @param masking removes the secrets from a message, which can quote an application's output
     */
    static HealthSummary of(NodeSnapshot snapshot, boolean isPending, UnaryOperator<String> masking) {
        Diagnosis diagnosis = snapshot.diagnosis();
        NodeSnapshot.Services services = snapshot.services();
        List<Problem> faults = (isPending ? diagnosis.problems(List.of()) : snapshot.problems())
                .stream().filter(Problem::isFault).toList();
        List<Singleton> singletons = new ArrayList<>();
        for (ApplicationStatus application : services.applications()) {
            SingletonStatus singleton = application.singleton();
            if (singleton != null) {
                singletons.add(new Singleton(
                        application.name(),
                        singleton.ownerNodeId(),
                        singleton.phase().label()));
            }
        }
        return new HealthSummary(
                first(faults, masking),
                faults.size(),
                // The diagnosis has only notes about the past, which the timeline shows.
                first(
                        services.problems().stream()
                                .filter(problem -> !problem.isFault())
                                .toList(),
                        masking),
                services.areKnown(),
                diagnosis.currentReports().stream()
                        .flatMap(node -> node.peers().stream()
                                .filter(peer -> peer.route() == Route.RELAYED)
                                .map(peer -> new Relay(node.nodeId(), peer.nodeId(), peer.relayNodeId())))
                        .toList(),
                diagnosis.failover().quarantined().stream()
                        .map(QuarantinedNode::nodeId)
                        .toList(),
                singletons,
                services.successors().entrySet().stream()
                        .filter(service -> service.getKey().kind() == ServiceId.Kind.SINGLETON)
                        .map(service -> new Successors(service.getKey().name(), service.getValue()))
                        .toList(),
                services.balancer().floating(),
                services.maintenance(),
                !singletons.isEmpty()
                        || !services.balancer().floating().isEmpty()
                        || !services.balancer().backends().isEmpty());
    }

    private static List<Fault> first(List<Problem> problems, UnaryOperator<String> masking) {
        return problems.stream()
                .limit(MAX_FAULTS)
                .map(problem -> new Fault(
                        masking.apply(problem.message()),
                        masking.apply(problem.advice()),
                        problem.severity() == Problem.Severity.CRITICAL))
                .toList();
    }
}
