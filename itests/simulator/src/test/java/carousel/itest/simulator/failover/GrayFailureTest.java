package carousel.itest.simulator.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.Plan;
import carousel.itest.simulator.plan.PlanFormatException;
import carousel.itest.simulator.plan.PlanReader;
import carousel.totem.internal.TotemComponent;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares tolerant times with Corosync's timing while one member is slow or flaps. */
@Tag("long")
class GrayFailureTest {
    private static final String TOLERANT = "set failure_detection tolerant; seconds 80; nodes ";

    private static String repeated(String fault, double faultSeconds, double gapSeconds) {
        StringBuilder steps = new StringBuilder();
        for (double start = 20; start + faultSeconds < 80; start += faultSeconds + gapSeconds) {
            steps.append(String.format(Locale.ROOT, "; at %.1f %s; at %.1f heal", start, fault, start + faultSeconds));
        }
        return steps.toString();
    }

    private static void assertAtMostHalfWorse(String steps, ToDoubleFunction<Probe.Result> figure)
            throws PlanFormatException {
        String cluster = "links 1; traffic none; delay uniform 2..3 ms; probe 2 64; at 0 start all; ";
        Plan plan = PlanReader.read(List.of((cluster + steps).split(";", -1)), 0, 0);
        Probe.Result carousel = measure(plan);
        Probe.Result corosync = measure(plan.withCorosyncTiming());
        assertTrue(
                figure.applyAsDouble(carousel) <= 1.5 * figure.applyAsDouble(corosync),
                carousel + "; Corosync: " + corosync);
    }

    private static Probe.Result measure(Plan plan) {
        Experiment experiment = new Experiment(plan, 1, new TotemComponent());
        experiment.run();
        return experiment.measurement().orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"3, 2400..4800", "4, 3600..7200", "5, 1500..3000"})
    void slowMemberStallsAtMostHalfLonger(int nodes, String delayMillis) throws PlanFormatException {
        assertAtMostHalfWorse(
                TOLERANT + nodes + "; at 22 slow 3 " + delayMillis + " ms", Probe.Result::longestGapMillis);
    }

    @ParameterizedTest
    @CsvSource({"3, 9, 3", "5, 9, 3", "5, 4, 1", "5, 2.8, 1"})
    void flappingMemberStallsAtMostHalfLonger(int nodes, double cutSeconds, double gapSeconds)
            throws PlanFormatException {
        assertAtMostHalfWorse(
                TOLERANT + nodes + repeated("partition 3", cutSeconds, gapSeconds), Probe.Result::stalledShare);
    }

    @ParameterizedTest
    @CsvSource({"pause 3 9000 ms, 3", "partition 3, 5", "partition 1 | 2 | 3 | 4, 3"})
    void repeatedPausesSeparateCutsAndSwitchOutagesCostNoQuorum(String fault, double gapSeconds)
            throws PlanFormatException {
        LinkRun run = LinkRun.of(TOLERANT + 5 + repeated(fault, 9, gapSeconds));
        assertEquals(List.of(), run.nodesThatLostQuorum());
    }

    /** The cuts end between the eviction and the new ring, so the paths are healthy when the quarantine is requested. */
    @Test
    void evictedNodeDoesNotReturnBeforeItsQuarantineBegins() throws PlanFormatException {
        LinkRun run = LinkRun.of(TOLERANT + 3 + repeated("partition 3", 9, 6));
        assertEquals(0, run.countRings(1, 46_000, 80_000), run::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2", "1 | 2 | 3 | 4"})
    void outageOfOtherNodesDoesNotShortenAMembersTime(String sides) throws PlanFormatException {
        LinkRun run = LinkRun.of(TOLERANT + "5; at 20 partition " + sides + "; at 29 heal; at 32 pause 5 6000 ms");
        assertEquals(List.of(), run.nodesThatLostQuorum());
    }
}
