package carousel.console.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.quorum.MembershipChange;
import carousel.api.totem.Departure;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.RingId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MembershipHistoryTest {
    private static final RingId RING = new RingId(1, 13);

    private final Timeline timeline = new Timeline(InstantSource.fixed(Instant.EPOCH));
    private final MembershipHistory history = new MembershipHistory(timeline);

    @Test
    void explainsEachDepartureOnce() {
        history.ringFormed(1, new MembershipChange(RING, List.of(1), List.of(), List.of(5)), Map.of(1, "a", 5, "e"));
        FailoverStatus status = new FailoverStatus(
                FailoverStatus.Mode.FAST,
                0,
                List.of(),
                List.of(new QuarantinedNode(4, QuarantinedNode.Reason.SLOW, 1)),
                List.of(),
                Map.of(),
                0,
                List.of(
                        new Departure(2, RING, true, 90),
                        new Departure(3, RING, false, 80),
                        new Departure(4, RING, true, 70),
                        new Departure(5, RING, false, 60),
                        new Departure(6, RING, false, 50)));
        Map<Integer, String> nodelist = Map.of(1, "a", 2, "b", 3, "c", 4, "d");

        history.recordDepartures(100, status, nodelist);
        history.recordDepartures(200, status, nodelist);

        assertEquals(
                List.of(
                        "1 false Ring 1.d formed; left: e; members: a",
                        "10 false b stopped cleanly",
                        "20 true c crashed or became unreachable",
                        "30 true d left the ring and is quarantined",
                        "40 false e was removed from the nodelist",
                        "50 true node 6 crashed or became unreachable"),
                timeline.events().stream()
                        .map(event -> event.epochMillis() + " " + event.trouble() + " " + event.text())
                        .toList());
    }
}
