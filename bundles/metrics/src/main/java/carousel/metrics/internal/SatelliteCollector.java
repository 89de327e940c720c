package carousel.metrics.internal;

import static carousel.metrics.internal.SnapshotBuilders.count;
import static carousel.metrics.internal.SnapshotBuilders.point;

import carousel.api.internal.CertificateValidity;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports the satellites and their parents on each scrape. Reports nothing on a node that is not a parent. */
final class SatelliteCollector {
    private static final Metric STATES =
            Metric.gauge("carousel_satellites", "Configured satellites, by state", "state");
    private static final Metric PARENT =
            Metric.gauge("carousel_satellite_parent", "Node id of the satellite's parent, or 0", "satellite", "name");
    private static final Metric DISCONNECTED = Metric.gauge(
            "carousel_satellite_disconnected", "1 for a satellite without a parent", "satellite", "name", "reason");
    private static final Metric SATELLITE_EXPIRY = Metric.gauge(
            "carousel_satellite_certificate_expiry_seconds",
            "Unix time at which the satellite's certificate expires",
            "satellite",
            "name");
    private static final Metric SATELLITE_WARNING = Metric.gauge(
            "carousel_satellite_certificate_warning_seconds",
            "Unix time from which the satellite's certificate needs renewal",
            "satellite",
            "name");
    private static final Metric LOAD =
            Metric.gauge("carousel_parent_satellites", "Satellites that are connected to the parent", "node");
    private static final Metric DRAINING =
            Metric.gauge("carousel_parent_draining", "1 if the parent is drained", "node");
    private static final Metric PARENT_EXPIRY = Metric.gauge(
            "carousel_parent_certificate_expiry_seconds",
            "Unix time at which a certificate of this parent expires",
            "certificate");
    private static final Metric PARENT_WARNING = Metric.gauge(
            "carousel_parent_certificate_warning_seconds",
            "Unix time from which a certificate of this parent needs renewal",
            "certificate");
    private static final Metric MOVES = Metric.counter(
            "carousel_parent_rebalance_moves", "Satellites that this parent has handed over automatically");

    static final List<Metric> METRICS = List.of(
            STATES,
            PARENT,
            DISCONNECTED,
            SATELLITE_EXPIRY,
            SATELLITE_WARNING,
            LOAD,
            DRAINING,
            PARENT_EXPIRY,
            PARENT_WARNING,
            MOVES);

    private SatelliteCollector() {}

    static MetricSnapshots collect(@Nullable SatelliteOverview overview) {
        if (overview == null) {
            return new MetricSnapshots();
        }
        return new MetricSnapshots(Stream.concat(satellites(overview.satellites()), parents(overview))
                .filter(snapshot -> !snapshot.getDataPoints().isEmpty())
                .toList());
    }

    private static Stream<MetricSnapshot> satellites(List<SatelliteStatus> satellites) {
        GaugeSnapshot.Builder states = STATES.newGauge();
        for (SatelliteStatus.State state : SatelliteStatus.State.values()) {
            long number = satellites.stream()
                    .filter(satellite -> satellite.state() == state)
                    .count();
            states.dataPoint(point(STATES.labels(state.label()), number));
        }
        GaugeSnapshot.Builder parents = PARENT.newGauge();
        GaugeSnapshot.Builder reasons = DISCONNECTED.newGauge();
        GaugeSnapshot.Builder expiries = SATELLITE_EXPIRY.newGauge();
        GaugeSnapshot.Builder warnings = SATELLITE_WARNING.newGauge();
        for (SatelliteStatus satellite : satellites) {
            String id = Integer.toString(satellite.nodeId());
            parents.dataPoint(point(PARENT.labels(id, satellite.name()), Integer.toUnsignedLong(satellite.parentId())));
            if (satellite.parentId() == 0) {
                reasons.dataPoint(point(
                        DISCONNECTED.labels(
                                id, satellite.name(), satellite.state().label()),
                        1));
            }
            CertificateValidity dates = CertificateValidity.of(satellite);
            if (dates != null) {
                expiries.dataPoint(point(
                        SATELLITE_EXPIRY.labels(id, satellite.name()),
                        dates.expiry().getEpochSecond()));
                warnings.dataPoint(point(
                        SATELLITE_WARNING.labels(id, satellite.name()),
                        dates.warningTime().getEpochSecond()));
            }
        }
        return Stream.of(states.build(), parents.build(), reasons.build(), expiries.build(), warnings.build());
    }

    private static Stream<MetricSnapshot> parents(SatelliteOverview overview) {
        GaugeSnapshot.Builder loads = LOAD.newGauge();
        GaugeSnapshot.Builder draining = DRAINING.newGauge();
        for (SatelliteOverview.Parent parent : overview.parents()) {
            String id = Integer.toUnsignedString(parent.nodeId());
            loads.dataPoint(point(LOAD.labels(id), parent.satelliteCount()));
            draining.dataPoint(point(DRAINING.labels(id), parent.draining() ? 1 : 0));
        }
        CounterSnapshot moves = MOVES.newCounter()
                .dataPoint(count(Labels.EMPTY, overview.rebalancing().moves()))
                .build();
        return Stream.of(
                loads.build(),
                draining.build(),
                certificates(overview, PARENT_EXPIRY, CertificateValidity::expiry),
                certificates(overview, PARENT_WARNING, CertificateValidity::warningTime),
                moves);
    }

    private static MetricSnapshot certificates(
            SatelliteOverview overview, Metric metric, Function<CertificateValidity, Instant> time) {
        // While an authority is being renewed, a file has two certificates with one subject. Labels must be unique.
        Map<String, Long> earliest = new TreeMap<>();
        for (SatelliteOverview.Certificate certificate : overview.certificates()) {
            earliest.merge(
                    certificate.description(),
                    time.apply(CertificateValidity.of(certificate)).getEpochSecond(),
                    Math::min);
        }
        GaugeSnapshot.Builder gauge = metric.newGauge();
        earliest.forEach((name, seconds) -> gauge.dataPoint(point(metric.labels(name), seconds)));
        return gauge.build();
    }
}
