package carousel.metrics.internal;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.stream.Stream;

/**
 * The definition of a metric. The collectors export it, and {@code cnf/generate-reference} writes it to the manual.
 *
 * @param name the Prometheus name, without {@code _total}
 * @param help the one-line description
 */
record Metric(MetricRule.Kind kind, String name, String help, List<String> labelNames) {
    static Metric counter(String name, String help, String... labelNames) {
        return new Metric(MetricRule.Kind.COUNTER, name, help, List.of(labelNames));
    }

    static Metric gauge(String name, String help, String... labelNames) {
        return new Metric(MetricRule.Kind.GAUGE, name, help, List.of(labelNames));
    }

    /** Returns every metric that a node can export. */
    static List<Metric> all() {
        return Stream.of(
                        QuorumCollector.METRICS,
                        ProblemCollector.METRICS,
                        DiagnosisCollector.METRICS,
                        MetricTable.ALL.stream().map(MetricRule::metric).toList(),
                        SatelliteCollector.METRICS,
                        CertificateCollector.METRICS,
                        ProcessCollector.METRICS,
                        HaClusterCollector.METRICS)
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the labels of one series. The values are in the order of {@link #labelNames}. */
    Labels labels(String... values) {
        return Labels.of(labelNames.toArray(String[]::new), values);
    }

    GaugeSnapshot.Builder newGauge() {
        return GaugeSnapshot.builder().name(name).help(help);
    }

    CounterSnapshot.Builder newCounter() {
        return CounterSnapshot.builder().name(name).help(help);
    }
}
