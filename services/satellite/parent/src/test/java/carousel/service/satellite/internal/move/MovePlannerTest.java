package carousel.service.satellite.internal.move;

import static carousel.service.satellite.internal.roster.TestRosters.FIRST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.Seeds;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.TestRosters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MovePlannerTest {
    @Test
    void evensOutAnyLoadWithFewMoves() {
        for (int seed = 0; seed < Seeds.count(200); seed++) {
            Random random = new Random(seed);
            int parents = 2 + random.nextInt(6);
            Roster roster = TestRosters.of(parents, 1 + random.nextInt(60));
            roster.satellites()
                    .keySet()
                    .forEach(id -> roster.held(1 + random.nextInt(1 + random.nextInt(parents)), id));
            int allowedMoves = roster.spread().size() + parents;
            List<Integer> order = new ArrayList<>(roster.parents());
            while (order.stream().anyMatch(target -> takeOne(roster, target))) {
                allowedMoves--;
                assertTrue(allowedMoves >= 0, "seed " + seed);
                Collections.shuffle(order, random);
            }
            assertEquals(Map.of(), roster.spread(), "seed " + seed);
        }
    }

    private static boolean takeOne(Roster roster, int target) {
        Satellite next = new MovePlanner(roster, roster.parents(), Map.of()).next(target, satellite -> true);
        if (next != null) {
            roster.released(roster.holder(next.nodeId()), next.nodeId(), target);
            roster.held(target, next.nodeId());
        }
        return next != null;
    }

    @Test
    void takesTheLastSatelliteOfADrainedParent() {
        Roster roster = TestRosters.of(2, 1);
        roster.held(1, FIRST);
        assertFalse(takeOne(roster, 2));
        roster.drain(1, true);
        assertTrue(takeOne(roster, 2));
    }
}
