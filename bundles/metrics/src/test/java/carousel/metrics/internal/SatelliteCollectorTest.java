package carousel.metrics.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteOverview.Certificate;
import carousel.api.satellite.SatelliteOverview.Parent;
import carousel.api.satellite.SatelliteOverview.Rebalancing;
import carousel.api.satellite.SatelliteStatus;
import carousel.api.satellite.SatelliteStatus.State;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SatelliteCollectorTest {
    static final SatelliteOverview OVERVIEW = new SatelliteOverview(
            List.of(
                    new SatelliteStatus(
                            1001,
                            "a",
                            "a:5405",
                            2,
                            State.CONNECTED,
                            "",
                            0,
                            Instant.ofEpochSecond(5000),
                            "",
                            Instant.EPOCH,
                            ""),
                    new SatelliteStatus(
                            1002, "b", "b:5405", 0, State.UNREACHABLE, "refused", 0, null, "", Instant.EPOCH, "")),
            List.of(new Parent(2, 1, false)),
            new Rebalancing(Rebalancing.State.ON, "", 3),
            List.of(
                    new Certificate("ca", Instant.ofEpochSecond(9000), Instant.EPOCH),
                    new Certificate("ca", Instant.ofEpochSecond(7000), Instant.EPOCH)));

    private static Map<Labels, Double> values(String name) {
        return SatelliteCollector.collect(OVERVIEW).stream()
                .filter(snapshot -> snapshot.getMetadata().getName().equals(name))
                .flatMap(snapshot -> ((GaugeSnapshot) snapshot).getDataPoints().stream())
                .collect(Collectors.toMap(point -> point.getLabels(), point -> point.getValue()));
    }

    @Test
    void reportsParentReasonAndExpiryOfEachSatellite() {
        Labels first = Labels.of("satellite", "1001", "name", "a");
        Labels second = Labels.of("satellite", "1002", "name", "b");
        assertEquals(Map.of(first, 2.0, second, 0.0), values("carousel_satellite_parent"));
        assertEquals(Map.of(second.add("reason", "unreachable"), 1.0), values("carousel_satellite_disconnected"));
        assertEquals(Map.of(first, 5000.0), values("carousel_satellite_certificate_expiry_seconds"));
    }

    @Test
    void reportsTheEarlierOfTwoCertificatesWithOneSubject() {
        assertEquals(
                Map.of(Labels.of("certificate", "ca"), 7000.0), values("carousel_parent_certificate_expiry_seconds"));
    }

    @Test
    void shortLivedCertificatesNeedRenewalInTheirLastQuarter() {
        assertEquals(
                Map.of(Labels.of("satellite", "1001", "name", "a"), 3750.0),
                values("carousel_satellite_certificate_warning_seconds"));
        assertEquals(
                Map.of(Labels.of("certificate", "ca"), 5250.0), values("carousel_parent_certificate_warning_seconds"));
    }

    @Test
    void reportsNothingOnOtherNodes() {
        assertEquals(0, SatelliteCollector.collect(null).size());
    }
}
