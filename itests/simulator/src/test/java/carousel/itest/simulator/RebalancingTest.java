package carousel.itest.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.ServiceOffer;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteOverview.Rebalancing;
import carousel.api.satellite.SatelliteStatus;
import carousel.api.totem.TotemSettings;
import carousel.totem.internal.TotemComponent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs three parents with the default rebalancing settings. Node 1 starts first and takes all satellites. */
class RebalancingTest {
    private static final int COUNT = 30;
    private static final int FIRST = 1001;

    private final Simulation simulation = new Simulation(11, new TotemComponent());
    private final SimulatedSatellites satellites = simulation.addSatellites(COUNT);

    private void coldStart() {
        satellites.stopFaults();
        satellites.configure("satellites.rebalance_delay", "30");
        simulation.countVotes(
                new VoteFile(() -> VoteFile.votes(new TreeMap<>(Map.of(1, 1L, 2, 1L, 3, 1L)), null, false, false)));
        for (int id = 1; id <= 3; id++) {
            simulation.add(TotemSettings.defaults(id, 3000));
        }
        simulation.node(1).start();
        run(5);
        simulation.node(2).start();
        simulation.node(3).start();
        run(5);
    }

    private void startBalanced() {
        coldStart();
        assertLoadsAfter(40, 10, 10, 10);
    }

    private void run(int seconds) {
        simulation.runMillis(seconds * 1000L);
    }

    private SatelliteOverview overview(int node) {
        return satellites.parent(node).overview();
    }

    private void assertLoadsAfter(int seconds, Integer... loads) {
        run(seconds);
        assertEquals(
                List.of(loads),
                overview(1).parents().stream()
                        .map(SatelliteOverview.Parent::satelliteCount)
                        .toList());
    }

    @Test
    void evensOutAColdStartGraduallyWithTheFewestMoves() {
        satellites.configure("satellites.rebalance_rate", "1");
        coldStart();
        assertLoadsAfter(20, 30, 0, 0);
        assertEquals(Rebalancing.State.WAITING, overview(1).rebalancing().state());
        for (int second = 0; second < 30; second++) {
            long before = satellites.automaticMoves();
            run(1);
            assertTrue(satellites.automaticMoves() - before <= 2, "each of two parents takes one per second");
        }
        assertLoadsAfter(70, 10, 10, 10);
        assertEquals(20, satellites.automaticMoves());
        satellites.finish();
    }

    @Test
    void movesNothingWhenTurnedOff() {
        satellites.configure("satellites.rebalance", "no");
        coldStart();
        assertLoadsAfter(100, 30, 0, 0);
    }

    @Test
    void returnsSatellitesToTheirPreferredParents() {
        satellites.configure("satellites.s.parents", "2 3");
        coldStart();
        assertLoadsAfter(45, 0, 15, 15);
    }

    @Test
    void keepsManualMovesUntilTheyAreUnpinned() {
        startBalanced();
        IntStream.range(FIRST, FIRST + 20).forEach(id -> satellites.parent(1).move(id, 2));
        assertLoadsAfter(100, 5, 20, 5);
        simulation.node(3).crash();
        run(10);
        simulation.node(3).start();
        assertLoadsAfter(50, 5, 20, 5);
        IntStream.range(FIRST, FIRST + 20).forEach(satellites.parent(3)::unpin);
        assertLoadsAfter(15, 10, 10, 10);
    }

    @Test
    void returnsAPinnedSatelliteAfterItsRestartWithoutMovingOthers() {
        startBalanced();
        int pin = satellites.satellite(FIRST).parentId() % 3 + 1;
        satellites.parent(1).move(FIRST, pin);
        run(70);
        assertEquals(20, satellites.automaticMoves());
        satellites.kill(satellites.satellite(FIRST));
        satellites.startAll();
        run(100);
        assertEquals(pin, satellites.satellite(FIRST).parentId());
        assertEquals(21, satellites.automaticMoves());
    }

    @Test
    void leavesADrainedParentEmptyUntilItIsResumed() {
        startBalanced();
        satellites.parent(1).setDraining(2, true);
        assertLoadsAfter(100, 15, 0, 15);
        satellites.parent(1).setDraining(2, false);
        assertLoadsAfter(45, 10, 10, 10);
    }

    @Test
    void stopsGivingSatellitesToAFlappingParent() {
        startBalanced();
        for (int crash = 0; crash < 3; crash++) {
            simulation.node(3).crash();
            assertLoadsAfter(15, 15, 15);
            simulation.node(3).start();
            run(50);
        }
        assertEquals(20 + 10, satellites.automaticMoves(), "only the first return moves satellites");
        assertLoadsAfter(90, 10, 10, 10);
    }

    @Test
    void releasesNoSatelliteToAParentThatCannotReachIt() {
        satellites.block((parent, satellite) -> parent != 1);
        coldStart();
        assertLoadsAfter(80, 30, 0, 0);
        assertEquals(0, satellites.automaticMoves());
        satellites.block((parent, satellite) -> false);
        assertLoadsAfter(150, 10, 10, 10);
    }

    @Test
    void failoverSkipsAParentThatCannotReachTheSatellites() {
        satellites.block((parent, satellite) -> parent == 2);
        coldStart();
        run(60);
        ServiceOffer broken = satellites.parent(2).report().offers().get(0);
        assertEquals(COUNT, broken.missingParts().size());
        assertEquals(Set.of(), satellites.parent(3).report().offers().get(0).missingParts());
        assertFalse(satellites.parent(3).move(FIRST, 2));

        simulation.node(1).crash();
        simulation.runUntil(
                "node 1 has left", 30_000, () -> overview(3).parents().size() == 2);
        run(1);
        assertEquals(
                List.of(0, COUNT),
                overview(3).parents().stream()
                        .map(SatelliteOverview.Parent::satelliteCount)
                        .toList());
    }

    @Test
    void movesNothingBecauseOfAFlappingSatellite() {
        startBalanced();
        for (int crash = 0; crash < 3; crash++) {
            satellites.kill(satellites.satellite(FIRST));
            run(7 + 3 * crash);
            satellites.startAll();
            run(65);
        }
        assertEquals(20, satellites.automaticMoves());
    }

    @Test
    void allParentsKnowWhyASatelliteHasNoParent() {
        satellites.block((parent, satellite) -> satellite == FIRST);
        coldStart();
        for (int node = 1; node <= 3; node++) {
            assertEquals(
                    "connection refused", overview(node).satellites().get(0).reason());
        }
        satellites.block((parent, satellite) -> false);
        run(5);
        assertEquals(
                SatelliteStatus.State.CONNECTED, overview(3).satellites().get(0).state());
    }
}
