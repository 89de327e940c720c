package carousel.itest.simulator.mutation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import carousel.api.internal.totem.TotemFactory;
import carousel.itest.simulator.check.Miss;
import carousel.itest.simulator.check.Violation;
import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.Plan;
import carousel.itest.simulator.plan.PlanFormatException;
import carousel.itest.simulator.plan.PlanReader;
import carousel.itest.simulator.plan.ShapeWriter;
import carousel.itest.simulator.release.ExactScenario;
import carousel.itest.simulator.release.MissedRun;
import carousel.itest.simulator.release.ReleaseCriterion;
import carousel.totem.internal.TotemComponent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each deliberate bug fails the release criterion, in a scenario that the real code passes. With
 * {@code -Dcarousel.release=VERSION}, the bugs that only cause misses must also fail with the link seeds alone.
 */
@Tag("long")
class FailoverMutationTest {
    private static final Set<String> PROPERTIES_WITH_MISSES =
            Set.of("W-1", "W-2", "W-4", "W-5", "W-6", "W-7", "W-8", "W-9");

    @TempDir
    Path directory = Path.of("");

    static List<Arguments> cases() {
        return List.of(
                arguments("V-1", FailoverMistakes.NO_GATE, ExactScenario.EARLY_CONSENSUS_TIMEOUT),
                arguments("V-1", FailoverMistakes.NO_WAIT_AFTER_RESTART, ExactScenario.RESTARTS_DURING_CUT),
                arguments("V-1", FailoverMistakes.NO_WAIT_AFTER_RESTART, ExactScenario.UPGRADE_DURING_CUT),
                arguments("V-1", FailoverMistakes.NO_WAIT_AFTER_RESTART, ExactScenario.CLEAN_RESTART_DURING_CUT),
                arguments("V-1", FailoverMistakes.NO_GATE, ExactScenario.RELOADS_DURING_CUT),
                arguments("V-1", FailoverMistakes.MARGIN_FOR_ONE_CLOCK, ExactScenario.DRIFTING_CLOCKS),
                arguments("V-3", FailoverMistakes.EVICTION_NOT_NOTICED, ExactScenario.FREEZE_DURING_CUT),
                arguments("V-2", FailoverMistakes.NO_OVERLAP_PUBLISHED, ExactScenario.MERGE_DURING_CUT),
                arguments("W-2", FailoverMistakes.LATE_WITHDRAWAL, ExactScenario.CUT),
                arguments("W-3", FailoverMistakes.EARLY_EVICTION_OF_A_DAEMON, ExactScenario.CUT_OF_A_DAEMON),
                arguments("W-4", FailoverMistakes.SELF_QUARANTINE, ExactScenario.POWER_LOSS_AFTER_CUT),
                arguments("W-5", FailoverMistakes.NO_FAST_EVICTION, ExactScenario.POWER_LOSS),
                arguments("W-6", FailoverMistakes.LEASE_SHORTER_THAN_RENEWAL, ExactScenario.IDLE),
                arguments("W-7", FailoverMistakes.LEASE_SHORTER_THAN_TOKEN, ExactScenario.SHORT_CUT),
                arguments("W-8", FailoverMistakes.NO_PROMISE_ACCEPTED, ExactScenario.IDLE),
                arguments("W-9", FailoverMistakes.SELF_QUARANTINE, ExactScenario.SWITCH_OUTAGE),
                arguments("W-1", FailoverMistakes.EARLY_EVICTION, ExactScenario.SHORT_PAUSE));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void detectsTheBug(String property, Mutation bug, ExactScenario scenario)
            throws IOException, PlanFormatException, ReflectiveOperationException {
        Plan plan = passingPlan(scenario);
        try (MutantLoader mutant = MutantLoader.ofTotem(bug, directory)) {
            TotemFactory factory = mutant.factory(plan.start());
            assertFails(property, new Experiment(plan, ExactScenario.SEED, factory));
            String version = System.getProperty("carousel.release");
            if (version != null && PROPERTIES_WITH_MISSES.contains(property)) {
                System.out.println(
                        property + ": the criterion fails after " + seedsUntilFailure(version, factory) + " seeds");
            }
        }
    }

    private static int seedsUntilFailure(String version, TotemFactory factory) throws PlanFormatException {
        long allowed = ReleaseCriterion.allowedMisses(ReleaseCriterion.LINK_SEEDS);
        for (int count = 1; count <= ReleaseCriterion.LINK_SEEDS; count++) {
            long seed = ReleaseCriterion.firstSeed(version) + count - 1;
            Plan plan = PlanReader.read(ShapeWriter.random(seed, 0, List.of(), 180_000), 0, 0);
            Experiment experiment = new Experiment(plan, seed, factory);
            try {
                experiment.runAllowingMisses();
            } catch (Violation violation) {
                return count;
            }
            if (!experiment.simulation().misses.list().isEmpty()
                    && (--allowed < 0
                            || MissedRun.of(experiment, seed).objection().isPresent())) {
                return count;
            }
        }
        throw new AssertionError("The link seeds of " + version + " pass with this bug.");
    }

    @Test
    void twoPartitionsAreQuorateWithoutTheLease() throws IOException, PlanFormatException {
        Plan plan = passingPlan(ExactScenario.PAUSE_DURING_CUT);
        try (MutantLoader mutant = MutantLoader.ofQuorum(FailoverMistakes.NO_LEASE, directory)) {
            assertFails("V-1", new Experiment(plan, ExactScenario.SEED, new TotemComponent(), mutant::counter));
        }
    }

    @Test
    void twoPartitionsAreQuorateIfTheLeaseMissesASuspend() throws IOException, PlanFormatException {
        Plan plan = passingPlan(ExactScenario.SUSPEND);
        try (MutantLoader mutant = MutantLoader.ofQuorum(FailoverMistakes.SUSPEND_NOT_COUNTED, directory)) {
            assertFails("V-1", new Experiment(plan, ExactScenario.SEED, new TotemComponent(), mutant::counter));
        }
    }

    @Test
    void twoPartitionsAreQuorateIfTheClocksDriftTooFar() throws PlanFormatException {
        List<String> lines = ExactScenario.DRIFTING_CLOCKS.lines().stream()
                .map(line -> line.replace("10%", "15%"))
                .toList();
        assertFails("V-1", new Experiment(PlanReader.read(lines, 0, 0), ExactScenario.SEED, new TotemComponent()));
    }

    @Test
    void missedLimitDoesNotHideALaterViolation() throws IOException, PlanFormatException, ReflectiveOperationException {
        List<String> lines = new ArrayList<>(ExactScenario.CUT.lines());
        lines.addAll(List.of(
                "seconds 75", "at 28 heal", "at 61 partition 3", "at 61 pause 3 9000 ms", "at 60 drift 3 -50%"));
        Plan plan = PlanReader.read(lines, 0, 0);
        try (MutantLoader mutant = MutantLoader.ofTotem(FailoverMistakes.LATE_WITHDRAWAL, directory)) {
            Experiment experiment = new Experiment(plan, 1, mutant.factory(plan.start()));
            Violation violation = assertThrows(Violation.class, experiment::run);
            assertTrue(String.valueOf(violation.getMessage()).startsWith("V-1:"), violation::toString);
            Miss miss = experiment.simulation().misses.list().get(0);
            assertEquals("W-2", miss.property());
            // The others have their ring at second 24.4, and the node keeps its old one until the repair, instead of 1
            // s.
            assertEquals(2600, (double) miss.lateMillis(), 500);
        }
    }

    /** Returns a plan after it has run without a violation or a miss with the real code. */
    private static Plan passingPlan(ExactScenario scenario) throws PlanFormatException {
        Plan plan = PlanReader.read(scenario.lines(), 0, 0);
        new Experiment(plan, ExactScenario.SEED, new TotemComponent()).run();
        return plan;
    }

    private static void assertFails(String property, Experiment experiment) {
        Violation violation = assertThrows(Violation.class, experiment::run);
        assertTrue(
                String.valueOf(violation.getMessage()).startsWith(property + ":")
                        || experiment.simulation().misses.list().stream()
                                .anyMatch(miss -> miss.property().equals(property)),
                violation::toString);
    }
}
