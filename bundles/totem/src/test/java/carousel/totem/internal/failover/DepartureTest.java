package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.Departure;
import carousel.api.totem.RingState;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DepartureTest {
    @Test
    void distinguishesALeaveFromAFailureWithAndWithoutFastEviction() {
        for (TestCluster cluster : List.of(new TestCluster(4), new TestCluster(4, 1, 2, 3, 4))) {
            cluster.node(4).totem.leave(() -> {});
            cluster.millisUntilSize(1, 3);
            cluster.runMillis(1000);
            cluster.node(3).isCut = true;
            cluster.millisUntilSize(1, 2);
            cluster.runMillis(5000);

            List<Departure> departures = cluster.node(1).totem.failoverStatus().recentDepartures();
            assertEquals(
                    List.of(4, 3), departures.stream().map(Departure::nodeId).toList());
            assertEquals(
                    List.of(true, false),
                    departures.stream().map(Departure::announced).toList());
            assertEquals(5, departures.get(1).ageMillis() / 1000);
        }
    }

    @Test
    @Tag("long")
    void membersThatStopDuringEachOthersRingChangesCostNoTimeout() {
        for (int spacingMillis = 0; spacingMillis <= 120; spacingMillis += 2) {
            for (TestCluster cluster : List.of(new TestCluster(5), new TestCluster(5, 1, 2, 3, 4, 5))) {
                cluster.node(4).totem.leave(() -> {});
                cluster.runMillis(spacingMillis);
                cluster.node(5).totem.leave(() -> {});
                long millis = cluster.millisUntilSize(1, 3);
                String run = "stops " + spacingMillis + " ms apart took " + millis + " ms";
                assertTrue(millis < 400, run);
                cluster.runMillis(100);
                for (int id = 1; id <= 3; id++) {
                    assertEquals(
                            List.of(true, true),
                            cluster.node(id).totem.failoverStatus().recentDepartures().stream()
                                    .map(Departure::announced)
                                    .toList(),
                            run);
                }
            }
        }
    }

    @Test
    void stopsAfterTwoSecondsIfNoRingForms() {
        TestCluster cluster = new TestCluster(3, 1, 2, 3);
        cluster.node(3).isCut = true;
        cluster.millisUntil(() -> cluster.node(2).totem.status().state() == RingState.GATHER);
        AtomicBoolean hasLeft = new AtomicBoolean();
        cluster.node(2).totem.leave(() -> hasLeft.set(true));
        assertEquals(2000.0, (double) cluster.millisUntil(hasLeft::get), 10.0);
    }
}
