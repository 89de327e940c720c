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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each property of failure detection holds in a scenario, and fails in the same scenario after a deliberate bug. */
class FailoverMutationTest {
    private static final String CLUSTER = "nodes 3; links 1; traffic 1/s; seconds 35; at 0 start all; ";

    @TempDir
    Path directory = Path.of("");

    static List<Arguments> cases() {
        return List.of(
                arguments("W-1", Mistakes.EARLY_EVICTION, "at 20 pause 3 2600 ms"),
                arguments("W-2", Mistakes.LATE_WITHDRAWAL, "at 20 partition 3"),
                arguments("W-3", Mistakes.EARLY_EVICTION_OF_A_DAEMON, "daemons 3; at 20 partition 3"),
                arguments(
                        "W-4",
                        Mistakes.QUARANTINE_COSTS_QUORUM,
                        "set quarantine_time 120000; seconds 90; at 20 partition 3; at 26 heal; at 36 partition 3;"
                                + " at 42 heal; at 55 poweroff 1"),
                arguments("W-5", Mistakes.NO_FAST_EVICTION, "at 20 poweroff 3"));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void detectsTheBug(String property, Mutation bug, String steps)
            throws IOException, PlanFormatException, ReflectiveOperationException {
        Plan plan = PlanReader.read(List.of((CLUSTER + steps).split(";", -1)), 0, 0);
        new Experiment(plan, 1, new TotemComponent()).run();
        try (MutantLoader mutant = MutantLoader.ofTotem(bug, directory)) {
            Experiment experiment = new Experiment(plan, 1, mutant.factory(plan.start()));
            Violation violation = assertThrows(Violation.class, experiment::run);
            assertTrue(String.valueOf(violation.getMessage()).startsWith(property + ":"), violation::toString);
        }
    }
}
