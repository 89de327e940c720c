package carousel.service.satellite.internal.move;

import static carousel.service.satellite.internal.roster.TestRosters.FIRST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.node.NodeNames;
import carousel.service.satellite.internal.reach.ReachTable;
import carousel.service.satellite.internal.reach.Successors;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.TestRosters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Parent 1 has a satellite. Parent 2 sends no notices, like release 0.7.0. */
class DeparturesTest implements Departures.Owner {
    private final Map<Integer, Integer> handedOver = new HashMap<>();
    private final List<String> reasons = new ArrayList<>();
    private final Departures departures;
    private boolean hasBacklog;

    DeparturesTest() {
        Roster roster = TestRosters.of(2, 1);
        roster.held(1, FIRST);
        departures = new Departures(new Successors(1, roster, new ReachTable(1, roster)), this);
    }

    private void moveWithBacklog(int seconds) {
        hasBacklog = true;
        departures.move(FIRST, 2);
        departures.received(2, new Notice.Prepared(List.of(FIRST)));
        for (int second = 0; second < seconds; second++) {
            departures.poll();
        }
        hasBacklog = false;
        departures.poll();
    }

    @Test
    void moveWaitsForTheBacklog() {
        moveWithBacklog(0);
        assertEquals(Map.of(FIRST, 2), handedOver);
        assertEquals(List.of(), reasons);
    }

    @Test
    void moveFailsIfTheBacklogRemains() {
        moveWithBacklog(Departures.TIMEOUT_SECONDS + 1);
        assertEquals(Map.of(), handedOver);
        assertTrue(
                reasons.get(0).endsWith("did not receive and send its queued messages within 20 s"), reasons::toString);
    }

    @Test
    void repeatedRequestsDoNotPostponeAMove() {
        for (int second = 0; second < 2; second++) {
            assertEquals(Map.of(), handedOver);
            departures.move(FIRST, 2);
            departures.poll();
        }
        assertEquals(Map.of(FIRST, 2), handedOver);
    }

    @Override
    public void send(Notice notice) {
        if (notice instanceof Notice.Stayed stayed) {
            reasons.add(stayed.reason());
        }
    }

    @Override
    public NodeNames names() {
        return NodeNames.NONE;
    }

    @Override
    public void inTurn(int satellite, Runnable release) {
        release.run();
    }

    @Override
    public boolean handOver(int satellite, int next) {
        if (!hasBacklog) {
            handedOver.put(satellite, next);
        }
        return !hasBacklog;
    }
}
