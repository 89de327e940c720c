package carousel.blocks.internal.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.Seeds;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link FaultSimulation}. {@code ./carousel explore raft} runs it with new seeds. */
class FaultSimulationTest {
    @Test
    @Tag("long")
    void keepsInvariantsUnderCombinedFaults() {
        Map<String, Integer> counts = new TreeMap<>();
        for (int seed : Seeds.range(1, 100, 1954204485, 1954204835, 1368064797, 1368068081, 1781229072)) {
            FaultSimulation simulation = new FaultSimulation(seed);
            try {
                simulation.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("Seed " + seed + ": " + e.getMessage(), e);
            }
            simulation.counts.forEach((event, count) -> counts.merge(event, count, Integer::sum));
        }
        List<String> expected = List.of(
                "done",
                "read",
                "NOT_APPLIED",
                "OUTCOME_UNKNOWN",
                "RESULT_LOST",
                "wiped",
                "killed after a snapshot",
                "stepped out",
                "voter added",
                "addresses changed",
                "revisions raised",
                "disk has space again",
                "voter removed",
                "satellite failed over",
                "continued after a loss");
        assertTrue(!Seeds.areComplete() || counts.keySet().containsAll(expected), counts::toString);
    }

    @Test
    void recoversFromAnInterruptedBootstrapOrContinuation() {
        for (int seed : Seeds.range(1, 100, 36, 66, 1922684434, 293192534, 1862733635, 1589607844)) {
            assertDoesNotThrow(new FaultSimulation(seed)::runWithInterruptions, "Seed " + seed);
        }
    }
}
