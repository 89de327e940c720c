package carousel.itest.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.TotemSettings;
import carousel.itest.doubles.Seeds;
import carousel.totem.internal.TotemComponent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Moves satellites under traffic while nothing fails. The views check at each event that no message is missing, repeated
 * or out of order, and that no satellite leaves or joins (L-1, L-2, L-6).
 */
class PlannedMovesTest {
    private static final int COUNT = 9;
    private static final int FIRST = SimulatedSatellites.FIRST_ID;

    private static final class Fleet {
        final Simulation simulation;
        final SimulatedSatellites satellites;
        final Random random;

        Fleet(int seed) {
            simulation = new Simulation(seed, new TotemComponent());
            satellites = simulation.addSatellites(COUNT);
            random = new Random(seed);
            satellites.stopFaults();
            simulation.countVotes(
                    new VoteFile(() -> VoteFile.votes(new TreeMap<>(Map.of(1, 1L, 2, 1L, 3, 1L)), null, false, false)));
            for (int id = 1; id <= 3; id++) {
                simulation.add(TotemSettings.defaults(id, 3000));
                simulation.node(id).start();
            }
            satellites.beginUndisturbedTraffic();
            satellites.slowDownSome(Duration.ofMillis(700));
        }

        int anyNode() {
            return 1 + random.nextInt(3);
        }

        List<Integer> parents() {
            return IntStream.range(FIRST, FIRST + COUNT)
                    .mapToObj(id -> satellites.satellite(id).parentId())
                    .toList();
        }

        void restart(int node) {
            simulation.runUntil("the satellites have left", 60_000, satellites.parent(node)::prepareStop);
            assertTrue(parents().stream().allMatch(parent -> parent != node && parent != 0), parents()::toString);
            simulation.node(node).leave();
            simulation.runUntil(
                    "the node has stopped", 60_000, () -> !simulation.node(node).isRunning());
            simulation.runMillis(random.nextInt(2000));
            simulation.node(node).start();
        }

        void finish() {
            satellites.stopFaults();
            satellites.finish();
        }
    }

    @Test
    void overlappingCommandsAreInvisible() {
        for (int seed : Seeds.range(1, 10)) {
            Fleet fleet = new Fleet(seed);
            int changes = 0;
            for (int action = 0; action < 40; action++) {
                var parent = fleet.satellites.parent(fleet.anyNode());
                switch (fleet.random.nextInt(6)) {
                    case 0 -> parent.setDraining(fleet.anyNode(), true);
                    case 1, 2 -> parent.setDraining(fleet.anyNode(), false);
                    case 3 -> parent.spread();
                    default -> parent.move(FIRST + fleet.random.nextInt(COUNT), fleet.anyNode());
                }
                List<Integer> before = fleet.parents();
                fleet.simulation.runMillis(fleet.random.nextInt(1 << (3 + fleet.random.nextInt(9))));
                changes += before.equals(fleet.parents()) ? 0 : 1;
            }
            IntStream.rangeClosed(1, 3).forEach(id -> fleet.satellites.parent(1).setDraining(id, false));
            fleet.satellites.parent(1).spread();
            fleet.finish();
            assertTrue(changes > 0, "seed " + seed);
        }
    }

    /** Each node stops while the previous one is still joining the ring, so moves overlap with ring changes. */
    @Test
    void rollingRestartAndRebalancingAreInvisible() {
        for (int seed : Seeds.range(1, 10)) {
            Fleet fleet = new Fleet(seed);
            for (int node = 1; node <= 3; node++) {
                fleet.restart(node);
                fleet.simulation.runMillis(fleet.random.nextInt(1 << (1 + fleet.random.nextInt(13))));
            }
            fleet.simulation.runMillis(20_000);
            fleet.finish();
            assertEquals(3, fleet.parents().stream().distinct().count(), "seed " + seed);
        }
    }
}
