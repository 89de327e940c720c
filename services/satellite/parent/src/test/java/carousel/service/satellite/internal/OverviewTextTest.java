package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteOverview.Rebalancing;
import carousel.api.satellite.SatelliteStatus;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OverviewTextTest {
    /** Returns satellites from 1001 on, with these parents. */
    private static SatelliteOverview withParents(int... parents) {
        List<SatelliteStatus> satellites = IntStream.range(0, parents.length)
                .mapToObj(index -> new SatelliteStatus(
                        1001 + index,
                        "edge",
                        "host:5405",
                        parents[index],
                        SatelliteStatus.State.CONNECTED,
                        "",
                        0,
                        null,
                        "",
                        Instant.EPOCH,
                        ""))
                .toList();
        return new SatelliteOverview(satellites, List.of(), new Rebalancing(Rebalancing.State.ON, "", 0), List.of());
    }

    @Test
    void namesOnlyTheMovesInWhichThePreviousReleaseTookPart() {
        SatelliteOverview before = withParents(1, 1, 3, 1, 3, 0);
        OverviewText after = new OverviewText(withParents(2, 2, 2, 3, 3, 3), Instant.EPOCH);

        assertEquals("", after.gapsSince(before, Set.of()));
        assertEquals(
                "1002 (edge), 1003 (edge), 1004 (edge)",
                after.gapsSince(before, Set.of(3, 1002)).replaceFirst("(?s).*0\\.8\\.0: ", ""));
    }

    @Test
    void statusSummarisesManyExpiringCertificates() {
        Instant now = Instant.EPOCH;
        List<SatelliteStatus> satellites = IntStream.range(1001, 6001)
                .mapToObj(id -> new SatelliteStatus(
                        id, "edge", "host:5405", 1, SatelliteStatus.State.CONNECTED, "", 0, now, "", Instant.EPOCH, ""))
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
