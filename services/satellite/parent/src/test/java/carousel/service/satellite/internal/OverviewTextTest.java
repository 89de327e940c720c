package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteOverview.Rebalancing;
import carousel.api.satellite.SatelliteStatus;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OverviewTextTest {
    @Test
    void statusSummarisesManyExpiringCertificates() {
        Instant now = Instant.EPOCH;
        List<SatelliteStatus> satellites = IntStream.range(1001, 6001)
                .mapToObj(id ->
                        new SatelliteStatus(id, "edge", "host:5405", 1, SatelliteStatus.State.CONNECTED, "", 0, now))
                .toList();
        Rebalancing rebalancing = new Rebalancing(Rebalancing.State.ON, "", 0);
        OverviewText text = new OverviewText(new SatelliteOverview(satellites, List.of(), rebalancing, List.of()), now);
        List<String> warnings =
                text.status().lines().filter(line -> line.startsWith("Warning")).toList();
        assertEquals(11, warnings.size());
        assertEquals(
                "Warning: 5000 certificates of satellites need renewal. \"carousel satellites\" lists all.",
                warnings.get(10));
        assertEquals(
                5000,
                text.list("0.8.0")
                        .lines()
                        .filter(line -> line.contains("its certificate"))
                        .count());
    }
}
