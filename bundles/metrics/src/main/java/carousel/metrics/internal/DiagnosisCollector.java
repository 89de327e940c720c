package carousel.metrics.internal;

import static carousel.metrics.internal.SnapshotBuilders.count;
import static carousel.metrics.internal.SnapshotBuilders.point;

import carousel.api.internal.diagnosis.Diagnosis;
import carousel.api.internal.diagnosis.Finding;
import carousel.api.knet.NodeReport;
import carousel.api.knet.PathReport;
import carousel.api.knet.PathState;
import carousel.api.knet.PeerReport;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.NodeFault;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Exports the faults that {@code carousel doctor} finds, and the counters of the failure detector. */
final class DiagnosisCollector {
    private static final Metric FAULT = Metric.gauge(
            "carousel_fault",
            "Current faults; the value is the number of affected network paths, or 1 for other faults",
            "kind",
            "node",
            "peer",
            "link");
    private static final Metric LOSS = Metric.gauge(
            "carousel_link_loss_ratio",
            "Share of the last 32 heartbeats that were lost on a working link",
            "node",
            "link");
    private static final Metric FAST_FAILOVER =
            Metric.gauge("carousel_fast_failover", "1 if this ring uses fast failover, 0 if it uses Corosync's timing");
    private static final Metric EVENTS = Metric.counter(
            "carousel_failover_events", "Times a node was unresponsive, isolated, quarantined or released", "kind");
    private static final Metric RETRANSMISSIONS =
            Metric.counter("carousel_token_retransmissions", "Tokens that this node retransmitted");

    static final List<Metric> METRICS = List.of(FAULT, LOSS, FAST_FAILOVER, EVENTS, RETRANSMISSIONS);

    private DiagnosisCollector() {}

    static MetricSnapshots collect(Diagnosis diagnosis) {
        FailoverStatus failover = diagnosis.failover();
        return MetricSnapshots.of(
                faults(diagnosis.findings()),
                loss(diagnosis),
                events(failover),
                FAST_FAILOVER
                        .newGauge()
                        .dataPoint(point(Labels.EMPTY, failover.mode() == FailoverStatus.Mode.FAST ? 1 : 0))
                        .build(),
                RETRANSMISSIONS
                        .newCounter()
                        .dataPoint(count(Labels.EMPTY, failover.tokenRetransmits()))
                        .build());
    }

    /**
     * Builds the fault gauge. Its labels omit measurements and lists of peers, because a label change restarts an
     * alert.
     */
    private static GaugeSnapshot faults(List<Finding> findings) {
        Map<Labels, Integer> paths = new HashMap<>();
        for (Finding finding : findings) {
            if (finding.kind().isFault()) {
                List<Integer> peers = finding.peerNodeIds();
                Labels labels = FAULT.labels(
                        finding.kind().label(),
                        Integer.toUnsignedString(finding.nodeId()),
                        peers.size() == 1 ? Integer.toUnsignedString(peers.get(0)) : "",
                        finding.linkNumber() == Finding.NO_LINK ? "" : String.valueOf(finding.linkNumber()));
                paths.merge(labels, Math.max(1, peers.size()), Integer::sum);
            }
        }
        GaugeSnapshot.Builder gauge = FAULT.newGauge();
        paths.forEach((labels, count) -> gauge.dataPoint(point(labels, count)));
        return gauge.build();
    }

    private static GaugeSnapshot loss(Diagnosis diagnosis) {
        GaugeSnapshot.Builder gauge = LOSS.newGauge();
        List<PeerReport> peers = diagnosis.currentReports().stream()
                .filter(report -> report.nodeId() == diagnosis.localNodeId())
                .findFirst()
                .map(NodeReport::peers)
                .orElse(List.of());
        for (PeerReport peer : peers) {
            for (PathReport link : peer.links()) {
                if (link.state() == PathState.UP) {
                    String peerId = Integer.toUnsignedString(peer.nodeId());
                    Labels labels = LOSS.labels(peerId, String.valueOf(link.linkNumber()));
                    gauge.dataPoint(point(labels, link.lossPercent() / 100.0));
                }
            }
        }
        return gauge.build();
    }

    private static CounterSnapshot events(FailoverStatus failover) {
        CounterSnapshot.Builder counter = EVENTS.newCounter();
        for (NodeFault.Kind kind : NodeFault.Kind.values()) {
            counter.dataPoint(count(
                    EVENTS.labels(kind.name().toLowerCase(Locale.ROOT)),
                    failover.faultCounts().getOrDefault(kind, 0L)));
        }
        return counter.build();
    }
}
