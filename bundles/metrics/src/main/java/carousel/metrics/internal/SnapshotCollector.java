package carousel.metrics.internal;

import carousel.api.cmap.Cmap;
import carousel.api.internal.NodeNames;
import carousel.api.internal.NodeSnapshot;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Objects;
import java.util.stream.Stream;

/** Takes one {@link NodeSnapshot} for each scrape, and exports it. */
record SnapshotCollector(NodeSnapshot.Source source, Cmap cmap) implements MultiCollector {
    @Override
    public MetricSnapshots collect() {
        NodeSnapshot ring = MonitoringQueries.await(source.takeWithoutServices(), "ring");
        if (ring == null) {
            return ProblemCollector.collect(NodeSnapshot.Services.UNKNOWN.problems(), NodeNames.NONE);
        }
        // Slow services must not hide the metrics of the ring.
        NodeSnapshot node = Objects.requireNonNullElse(MonitoringQueries.await(source.take(), "problems"), ring);
        return new MetricSnapshots(Stream.of(
                        DiagnosisCollector.collect(node.diagnosis()),
                        ProblemCollector.collect(node.problems(), node.names()),
                        QuorumCollector.collect(node),
                        SatelliteCollector.collect(node.services().satellites()),
                        HaClusterCollector.collect(node, cmap))
                .flatMap(MetricSnapshots::stream)
                .toList());
    }
}
