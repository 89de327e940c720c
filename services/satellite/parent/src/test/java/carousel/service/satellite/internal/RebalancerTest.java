package carousel.service.satellite.internal;

import static carousel.service.satellite.internal.roster.TestRosters.FIRST;
import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.NodeNames;
import carousel.service.satellite.internal.config.RebalanceSettings;
import carousel.service.satellite.internal.reach.ReachTable;
import carousel.service.satellite.internal.reach.SpareResults;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.TestRosters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks when node 1, which has all four satellites, hands them over. The simulator tests complete moves. */
class RebalancerTest implements Rebalancer.Owner {
    private static final Notice.Report READY = new Notice.Report(true, true, Map.of(), Set.of(), true);

    private final Roster roster = TestRosters.of(3, 4);
    private final List<Integer> released = new ArrayList<>();
    private final Standbys standbys = new Standbys(
            satellite -> {
                throw new AssertionError("the busiest parent takes no satellite");
            },
            connection -> {},
            new SpareResults(1, roster, new ReachTable(1, roster)));
    private final Rebalancer rebalancer = new Rebalancer(
            1, roster, standbys, RebalanceSettings.DEFAULT, new EventLog(() -> 0, (level, line) -> {}), this);

    @Override
    public NodeNames names() {
        return new NodeNames(Map.of(3, "three"));
    }

    @Override
    public void send(Notice notice) {
        rebalancer.received(1, notice);
    }

    @Override
    public boolean release(int satellite, int next) {
        return released.add(satellite);
    }

    @Override
    public Map<Integer, Integer> departing() {
        return released.stream().collect(Collectors.toMap(id -> id, _ -> 2));
    }

    private void requestAll(boolean isQuorate) {
        roster.satellites().keySet().forEach(id -> roster.held(1, id));
        rebalancer.received(2, READY);
        for (int second = 0; second < 5; second++) {
            rebalancer.poll(isQuorate);
        }
        rebalancer.received(2, new Notice.Take(List.copyOf(roster.satellites().keySet())));
    }

    @Test
    void releasesOnlyAFairShareEvenIfAskedTwice() {
        rebalancer.received(3, READY);
        requestAll(true);
        requestAll(true);
        assertEquals(List.of(FIRST, FIRST + 1), released);
    }

    @Test
    void runOutlastsASlowMoveOfAnotherParent() {
        roster.held(1, FIRST);
        List.of(FIRST + 1, FIRST + 2).forEach(id -> roster.held(2, id));
        roster.held(3, FIRST + 3);
        rebalancer.received(2, READY);
        rebalancer.received(3, READY);
        roster.released(2, FIRST + 1, 3);
        poll(RebalanceSettings.DEFAULT.delaySeconds() + 12);
        roster.held(3, FIRST + 1);
        roster.released(1, FIRST, 0);
        roster.held(2, FIRST);
        poll(1);
        assertEquals(1, rebalancer.incoming().size());
    }

    private void poll(int seconds) {
        for (int second = 0; second < seconds; second++) {
            rebalancer.poll(true);
        }
    }

    @Test
    void pausesUntilEachParentHasReported() {
        requestAll(true);
        assertEquals(List.of(), released);
        assertEquals("three is starting", rebalancer.status().reason());
    }

    @Test
    void pausesWhileAParentRunsThePreviousRelease() {
        rebalancer.received(3, new Notice.Report(true, true, Map.of(), Set.of(), false));
        requestAll(true);
        assertEquals(List.of(), released);
        assertEquals(
                "three runs release 0.8.0, whose moves lose messages",
                rebalancer.status().reason());
    }

    @Test
    void pausesWithoutQuorum() {
        rebalancer.received(3, READY);
        requestAll(false);
        assertEquals(List.of(), released);
    }

    @Test
    void isOffIfAnyParentTurnsItOff() {
        rebalancer.received(3, new Notice.Report(false, true, Map.of(), Set.of(), true));
        requestAll(true);
        assertEquals(List.of(), released);
    }
}
