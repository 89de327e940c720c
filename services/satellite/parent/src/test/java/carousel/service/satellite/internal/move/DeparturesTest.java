package carousel.service.satellite.internal.move;

import static carousel.service.satellite.internal.roster.TestRosters.FIRST;
import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.node.NodeNames;
import carousel.service.satellite.internal.reach.ReachTable;
import carousel.service.satellite.internal.reach.Successors;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.TestRosters;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Parent 1 has a satellite. Parent 2 sends no notices, like release 0.7.0. */
class DeparturesTest implements Departures.Owner {
    private final Map<Integer, Integer> handedOver = new HashMap<>();

    @Test
    void repeatedRequestsDoNotPostponeAMove() {
        Roster roster = TestRosters.of(2, 1);
        roster.held(1, FIRST);
        Departures departures = new Departures(new Successors(1, roster, new ReachTable(1, roster)), this);
        for (int second = 0; second < 2; second++) {
            assertEquals(Map.of(), handedOver);
            departures.move(FIRST, 2);
            departures.poll();
        }
        assertEquals(Map.of(FIRST, 2), handedOver);
    }

    @Override
    public void send(Notice notice) {}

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
        handedOver.put(satellite, next);
        return true;
    }
}
