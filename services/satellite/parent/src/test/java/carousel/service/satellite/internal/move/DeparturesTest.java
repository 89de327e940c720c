package carousel.service.satellite.internal.move;

import static carousel.service.satellite.internal.roster.TestRosters.FIRST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.NodeNames;
import carousel.service.satellite.internal.reach.ReachTable;
import carousel.service.satellite.internal.reach.Successors;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.TestRosters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Parent 1 has a satellite, which is to move to parent 2. */
class DeparturesTest implements Departures.Owner {
    private final Roster roster = TestRosters.of(3, 1);
    private final List<String> calls = new ArrayList<>();
    private final List<Notice> notices = new ArrayList<>();
    private final Departures departures = new Departures(new Successors(1, roster, new ReachTable(1, roster)), this);
    private boolean isSatelliteLossless = true;

    private void prepare(boolean isTargetLossless) {
        roster.held(1, FIRST);
        departures.move(FIRST, 2);
        departures.received(2, new Notice.Prepared(List.of(FIRST), isTargetLossless));
        notices.clear();
    }

    @Test
    void waitsForQueuedMessagesWithoutALimit() {
        prepare(true);
        for (int second = 0; second < 10 * Departures.TIMEOUT_SECONDS; second++) {
            departures.move(FIRST, 2);
            departures.poll();
        }
        assertEquals(List.of("ask 2"), calls);
        assertEquals(List.of(), notices);
        assertTrue(departures.commit(FIRST, 2));
    }

    @Test
    void disconnectsIfTheTargetRunsThePreviousRelease() {
        prepare(false);
        assertEquals(List.of("disconnect 2"), calls);
    }

    @Test
    void disconnectsASatelliteOfThePreviousRelease() {
        isSatelliteLossless = false;
        prepare(true);
        assertEquals(List.of("disconnect 2"), calls);
    }

    @Test
    void sendsNoMarkOnceTheTargetMayHaveClosedItsConnection() {
        prepare(true);
        departures.cancel(FIRST);
        departures.poll();
        assertEquals(List.of(new Notice.Prepare(0, List.of(FIRST))), notices);
        departures.move(FIRST, 2);
        assertFalse(departures.commit(FIRST, 2));
    }

    @Test
    void sendsNoMarkToADrainedParent() {
        prepare(true);
        roster.drain(2, true);
        assertFalse(departures.commit(FIRST, 2));
    }

    @Test
    void keepsAMoveWhoseMarkIsSent() {
        prepare(true);
        assertTrue(departures.commit(FIRST, 2));
        roster.drain(2, true);
        departures.poll();
        departures.move(FIRST, 3);
        departures.cancel(FIRST);
        assertEquals(Map.of(FIRST, 2), departures.targets());
    }

    @Override
    public void send(Notice notice) {
        notices.add(notice);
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
    public boolean movesWithoutLoss(int satellite) {
        return isSatelliteLossless;
    }

    @Override
    public boolean askToMove(int satellite, int next) {
        return calls.add("ask " + next);
    }

    @Override
    public void disconnect(int satellite, int next) {
        calls.add("disconnect " + next);
    }
}
