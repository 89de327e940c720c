package carousel.console.internal.view;

import carousel.api.diagnosis.Diagnosis;
import carousel.api.knet.Route;
import carousel.api.totem.QuarantinedNode;
import java.util.List;

/** The most urgent faults, the relayed paths and the ids of the quarantined nodes, as the web console shows them. */
record HealthSummary(List<Fault> faults, List<Relay> relays, List<Integer> quarantined) {
    private static final int MAX_FAULTS = 20;

    record Fault(String message, String advice) {}

    /** Node {@code from} sends its packets for node {@code to} through node {@code via}. */
    record Relay(int from, int to, int via) {}

    static HealthSummary of(Diagnosis diagnosis) {
        return new HealthSummary(
                diagnosis.findings().stream()
                        .filter(finding -> finding.kind().isFault())
                        .limit(MAX_FAULTS)
                        .map(finding ->
                                new Fault(finding.message(), finding.kind().advice()))
                        .toList(),
                diagnosis.currentReports().stream()
                        .flatMap(report -> report.peers().stream()
                                .filter(peer -> peer.route() == Route.RELAYED)
                                .map(peer -> new Relay(report.nodeId(), peer.nodeId(), peer.relayNodeId())))
                        .toList(),
                diagnosis.failover().quarantined().stream()
                        .map(QuarantinedNode::nodeId)
                        .toList());
    }
}
