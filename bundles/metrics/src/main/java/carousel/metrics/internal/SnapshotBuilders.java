package carousel.metrics.internal;

import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;

/** Builds the Prometheus client's gauges and data points. */
final class SnapshotBuilders {
    private SnapshotBuilders() {}

    static GaugeSnapshot.Builder gauge(String name, String help) {
        return GaugeSnapshot.builder().name(name).help(help);
    }

    static GaugeDataPointSnapshot point(Labels labels, Number value) {
        return new GaugeDataPointSnapshot(value.doubleValue(), labels, null);
    }

    static CounterDataPointSnapshot count(Labels labels, Number value) {
        return new CounterDataPointSnapshot(value.doubleValue(), labels, null, 0);
    }
}
