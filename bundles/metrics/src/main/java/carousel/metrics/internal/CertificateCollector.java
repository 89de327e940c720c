package carousel.metrics.internal;

import static carousel.metrics.internal.SnapshotBuilders.point;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Exports when the certificates expire on which this node depends. */
final class CertificateCollector implements MultiCollector {
    private static final Metric EXPIRY = Metric.gauge(
            "carousel_certificate_expiry_seconds",
            "Unix time at which a certificate expires on which this node depends",
            "certificate");

    static final List<Metric> METRICS = List.of(EXPIRY);

    private final Supplier<List<Supplier<CompletionStage<Map<String, Map.Entry<Instant, Instant>>>>>> sources;

    CertificateCollector(Supplier<List<Supplier<CompletionStage<Map<String, Map.Entry<Instant, Instant>>>>>> sources) {
        this.sources = sources;
    }

    @Override
    public MetricSnapshots collect() {
        Map<String, Map.Entry<Instant, Instant>> all = new TreeMap<>();
        for (var source : sources.get()) {
            Map<String, Map.Entry<Instant, Instant>> expiries =
                    MonitoringQueries.await(source.get().toCompletableFuture(), "certificates");
            if (expiries != null) {
                all.putAll(expiries);
            }
        }
        GaugeSnapshot.Builder gauge = EXPIRY.newGauge();
        all.forEach((name, expiry) -> gauge.dataPoint(
                point(EXPIRY.labels(name), (double) expiry.getValue().getEpochSecond())));
        return all.isEmpty() ? MetricSnapshots.of() : MetricSnapshots.of(gauge.build());
    }
}
