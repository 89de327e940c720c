package carousel.metrics.internal;

import static carousel.metrics.internal.SnapshotBuilders.count;
import static carousel.metrics.internal.SnapshotBuilders.gauge;
import static carousel.metrics.internal.SnapshotBuilders.point;

import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteStatus;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports the satellites and their parents on each scrape. Reports nothing on a node that is not a parent. */
final class SatelliteCollector implements MultiCollector {
    private final Supplier<@Nullable SatelliteOverview> source;

    SatelliteCollector(Supplier<@Nullable SatelliteOverview> source) {
        this.source = source;
    }

    @Override
    public MetricSnapshots collect() {
        SatelliteOverview overview = source.get();
        if (overview == null) {
            return new MetricSnapshots();
        }
        return new MetricSnapshots(Stream.concat(satellites(overview.satellites()), parents(overview))
                .filter(snapshot -> !snapshot.getDataPoints().isEmpty())
                .toList());
    }

    private static Stream<MetricSnapshot> satellites(List<SatelliteStatus> satellites) {
        GaugeSnapshot.Builder states = gauge("carousel_satellites", "Configured satellites, by state");
        for (SatelliteStatus.State state : SatelliteStatus.State.values()) {
            long number = satellites.stream()
                    .filter(satellite -> satellite.state() == state)
                    .count();
            states.dataPoint(point(Labels.of("state", state.label()), number));
        }
        GaugeSnapshot.Builder parents = gauge("carousel_satellite_parent", "Node id of the satellite's parent, or 0");
        GaugeSnapshot.Builder reasons = gauge("carousel_satellite_disconnected", "1 for a satellite without a parent");
        GaugeSnapshot.Builder expiries = gauge(
                "carousel_satellite_certificate_expiry_seconds",
                "Unix time at which the satellite's certificate expires");
        for (SatelliteStatus satellite : satellites) {
            Labels labels = Labels.of("name", satellite.name(), "satellite", Integer.toString(satellite.nodeId()));
            parents.dataPoint(point(labels, Integer.toUnsignedLong(satellite.parentId())));
            if (satellite.parentId() == 0) {
                reasons.dataPoint(point(labels.add("reason", satellite.state().label()), 1));
            }
            Instant expiry = satellite.certificateExpiry();
            if (expiry != null) {
                expiries.dataPoint(point(labels, expiry.getEpochSecond()));
            }
        }
        return Stream.of(states.build(), parents.build(), reasons.build(), expiries.build());
    }

    private static Stream<MetricSnapshot> parents(SatelliteOverview overview) {
        GaugeSnapshot.Builder loads =
                gauge("carousel_parent_satellites", "Satellites that are connected to the parent");
        GaugeSnapshot.Builder draining = gauge("carousel_parent_draining", "1 if the parent is drained");
        for (SatelliteOverview.Parent parent : overview.parents()) {
            Labels labels = Labels.of("node", Integer.toUnsignedString(parent.nodeId()));
            loads.dataPoint(point(labels, parent.satelliteCount()));
            draining.dataPoint(point(labels, parent.draining() ? 1 : 0));
        }
        // While an authority is being renewed, a file has two certificates with one subject. Labels must be unique.
        Map<String, Long> earliest = new TreeMap<>();
        for (SatelliteOverview.Certificate certificate : overview.certificates()) {
            earliest.merge(certificate.description(), certificate.expiry().getEpochSecond(), Math::min);
        }
        GaugeSnapshot.Builder expiries = gauge(
                "carousel_parent_certificate_expiry_seconds",
                "Unix time at which a certificate of this parent expires");
        earliest.forEach((name, seconds) -> expiries.dataPoint(point(Labels.of("certificate", name), seconds)));
        CounterSnapshot moves = CounterSnapshot.builder()
                .name("carousel_parent_rebalance_moves")
                .help("Satellites that this parent has handed over automatically")
                .dataPoint(count(Labels.EMPTY, overview.rebalancing().moves()))
                .build();
        return Stream.of(loads.build(), draining.build(), expiries.build(), moves);
    }
}
