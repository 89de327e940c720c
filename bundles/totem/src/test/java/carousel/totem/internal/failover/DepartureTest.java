package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.totem.Departure;
import java.util.List;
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
}
