package carousel.itest.simulator.mutation;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import carousel.itest.simulator.check.Violation;
import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.Plan;
import carousel.itest.simulator.plan.PlanFormatException;
import carousel.itest.simulator.plan.PlanReader;
import carousel.totem.internal.TotemComponent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each property of failure detection and quorum holds in a scenario, and fails in the same scenario after a deliberate bug. */
class FailoverMutationTest {
    private static final String CLUSTER = "nodes 3; links 1; traffic 1/s; seconds 35; at 0 start all; ";
    private static final String MERGE_DURING_CUT =
            "set consensus 4400; seconds 55; at 20 partition 3; at 40 heal; at 40 partition 1";

    private static final String EARLY_CONSENSUS_TIMEOUT = "nodes 4; votes 1=2 2=1 3=1 4=1; set token_coefficient 0;"
            + " set consensus 1000; at 20 partition 3; at 20 pause 3 8000 ms; at 20 leave 4";

    /** The node is paused, so only its lease ends its quorum. */
    private static final String DRIFTING_CLOCKS =
            "at 20 partition 3; at 20 pause 3 8000 ms; at 0 drift 1 +N%; at 0 drift 2 +N%; at 0 drift 3 -N%";

    @TempDir
    Path directory = Path.of("");

    static List<Arguments> cases() {
        return List.of(
                arguments("V-1", FailoverMistakes.NO_GATE, EARLY_CONSENSUS_TIMEOUT),
                arguments(
                        "V-1",
                        FailoverMistakes.NO_WAIT_AFTER_RESTART,
                        "set token_coefficient 0; set consensus 1000; at 25 partition 3; at 25 restart 1; at 25 restart 2"),
                arguments("V-1", FailoverMistakes.MARGIN_FOR_ONE_CLOCK, DRIFTING_CLOCKS.replace("N", "10")),
                arguments(
                        "V-3",
                        FailoverMistakes.EVICTION_NOT_NOTICED,
                        "at 20 freeze 1 8000 ms; at 20 partition 1; at 28 heal"),
                arguments("V-2", FailoverMistakes.NO_OVERLAP_PUBLISHED, "daemons 2; " + MERGE_DURING_CUT),
                arguments("W-2", FailoverMistakes.LATE_WITHDRAWAL, "at 20 partition 3"),
                arguments("W-3", FailoverMistakes.EARLY_EVICTION_OF_A_DAEMON, "daemons 3; at 20 partition 3"),
                arguments(
                        "W-4",
                        FailoverMistakes.SELF_QUARANTINE,
                        "set quarantine_time 120000; seconds 60; at 20 partition 3; at 26 heal; at 30 poweroff 1"),
                arguments("W-5", FailoverMistakes.NO_FAST_EVICTION, "at 20 poweroff 3"),
                arguments("W-6", FailoverMistakes.LEASE_SHORTER_THAN_RENEWAL, "traffic none"),
                arguments("W-7", FailoverMistakes.LEASE_SHORTER_THAN_TOKEN, "at 20 partition 3; at 22.6 heal"),
                arguments("W-8", FailoverMistakes.NO_PROMISE_ACCEPTED, "traffic none"),
                arguments(
                        "W-9",
                        FailoverMistakes.SELF_QUARANTINE,
                        "set quarantine_time 60000; at 20 partition 1 | 2 | 3; at 25 heal"));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void detectsTheBug(String property, Mutation bug, String steps)
            throws IOException, PlanFormatException, ReflectiveOperationException {
        Plan plan = passingPlan(steps);
        try (MutantLoader mutant = MutantLoader.ofTotem(bug, directory)) {
            assertViolates(property, new Experiment(plan, 1, mutant.factory(plan.start())));
        }
    }

    @Test
    void twoPartitionsAreQuorateWithoutTheLease() throws IOException, PlanFormatException {
        Plan plan = passingPlan("at 20 partition 3; at 20 pause 3 8000 ms");
        try (MutantLoader mutant = MutantLoader.ofQuorum(FailoverMistakes.NO_LEASE, directory)) {
            assertViolates("V-1", new Experiment(plan, 1, new TotemComponent(), mutant::counter));
        }
    }

    @Test
    void twoPartitionsAreQuorateIfTheLeaseMissesASuspend() throws IOException, PlanFormatException {
        Plan plan = passingPlan("at 20 suspend 3 8000 ms");
        try (MutantLoader mutant = MutantLoader.ofQuorum(FailoverMistakes.SUSPEND_NOT_COUNTED, directory)) {
            assertViolates("V-1", new Experiment(plan, 1, new TotemComponent(), mutant::counter));
        }
    }

    @Test
    void twoPartitionsAreQuorateIfTheClocksDriftTooFar() throws PlanFormatException {
        assertViolates("V-1", new Experiment(plan(DRIFTING_CLOCKS.replace("N", "15")), 1, new TotemComponent()));
    }

    /** The lease is switched off too, because its end would violate W-7 before the eviction violates W-1. */
    @Test
    void detectsAnEarlyEviction(@TempDir Path secondDirectory)
            throws IOException, PlanFormatException, ReflectiveOperationException {
        Plan plan = passingPlan("at 20 pause 3 2600 ms");
        try (MutantLoader totem = MutantLoader.ofTotem(FailoverMistakes.EARLY_EVICTION, directory);
                MutantLoader quorum = MutantLoader.ofQuorum(FailoverMistakes.NO_LEASE, secondDirectory)) {
            assertViolates("W-1", new Experiment(plan, 1, totem.factory(plan.start()), quorum::counter));
        }
    }

    private static Plan plan(String steps) throws PlanFormatException {
        return PlanReader.read(List.of((CLUSTER + steps).split(";", -1)), 0, 0);
    }

    /** Returns a plan after it has run without a violation with the real code. */
    private static Plan passingPlan(String steps) throws PlanFormatException {
        Plan plan = plan(steps);
        new Experiment(plan, 1, new TotemComponent()).run();
        return plan;
    }

    private static void assertViolates(String property, Experiment experiment) {
        Violation violation = assertThrows(Violation.class, experiment::run);
        assertTrue(String.valueOf(violation.getMessage()).startsWith(property + ":"), violation::toString);
    }
}
