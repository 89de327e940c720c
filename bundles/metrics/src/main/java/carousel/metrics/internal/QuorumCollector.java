package carousel.metrics.internal;

import static carousel.metrics.internal.SnapshotBuilders.point;

import carousel.api.internal.NodeSnapshot;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.VotequorumInfo;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;

/**
 * Reports on each scrape whether this node is quorate and, with votequorum, the vote counts. Reports nothing without
 * the quorum bundle.
 */
final class QuorumCollector {
    private static final Metric QUORATE = Metric.gauge("corosync_quorate", "1 if this node is quorate");
    private static final Metric VOTES =
            Metric.gauge("corosync_quorum_votes", "Votes that are expected, present, and needed for quorum", "kind");

    static final List<Metric> METRICS = List.of(QUORATE, VOTES);

    private QuorumCollector() {}

    static MetricSnapshots collect(NodeSnapshot node) {
        MetricSnapshots.Builder snapshots = MetricSnapshots.builder();
        QuorumState state = node.quorum();
        if (state != null) {
            snapshots.metricSnapshot(QUORATE.newGauge()
                    .dataPoint(point(Labels.EMPTY, state.quorate() ? 1 : 0))
                    .build());
        }
        VotequorumInfo info = node.votes();
        if (info != null) {
            snapshots.metricSnapshot(VOTES.newGauge()
                    .dataPoint(point(VOTES.labels("expected"), info.highestExpected()))
                    .dataPoint(point(VOTES.labels("present"), info.totalVotes()))
                    .dataPoint(point(VOTES.labels("needed"), info.quorum()))
                    .build());
        }
        return snapshots.build();
    }
}
