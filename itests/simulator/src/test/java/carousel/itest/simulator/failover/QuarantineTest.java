package carousel.itest.simulator.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.FaultShape;
import carousel.itest.simulator.plan.Plan;
import carousel.itest.simulator.plan.PlanFormatException;
import carousel.itest.simulator.plan.PlanReader;
import carousel.itest.simulator.plan.ShapeWriter;
import carousel.totem.internal.TotemComponent;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which faults cause a quarantine, with the real link layer. Each run also checks all properties. */
class QuarantineTest {
    /** The time in which links come up and rings merge. */
    private static final long RETURN_MILLIS = 5000;

    /** The nodes sample the health of a path this often, so they can miss the end of its fault by this much. */
    private static final long SAMPLE_MILLIS = 200;

    private static Probe.Result run(List<String> scenario, long seed) throws PlanFormatException {
        Plan plan = PlanReader.read(scenario, 0, 0);
        Experiment experiment = new Experiment(plan, seed, new TotemComponent(plan.start()));
        experiment.run();
        return experiment.measurement().orElseThrow();
    }

    private static Probe.Result run(String steps, long seed) throws PlanFormatException {
        String cluster = "links 1; traffic none; delay uniform 1.5..2.5 ms; probe 2 64; at 0 start all; ";
        return run(List.of((cluster + steps).split(";", -1)), seed);
    }

    @ParameterizedTest
    @CsvSource({"3, 63, 1", "3, 70, 2", "3, 70, 7", "5, 63, 1", "5, 70, 1", "5, 70, 6"})
    void extremeLossCausesNoLongerGapThanAnEviction(int nodes, int lossPercent, long seed) throws PlanFormatException {
        String loss = "at 20 loss " + lossPercent + "% ";

        Probe.Result result = run("nodes " + nodes + "; seconds 32; " + loss + "from 3; " + loss + "to 3", seed);

        assertTrue(result.longestGapMillis() <= 4500, result.toString());
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 7})
    void lossThatBlocksLongMessagesQuarantinesTheNodeInTime(long seed) throws PlanFormatException {
        Probe.Result result = run(ShapeWriter.standard(FaultShape.LOSSY_BULK, seed, 5, List.of(), 8000), seed);

        assertTrue(result.longestGapMillis() <= 4500, result.toString());
    }

    /** Returns scenario lines that cut the network again and again, from second 20 on. */
    private static String outages(String partition, int count, double seconds, int periodSeconds) {
        StringBuilder steps = new StringBuilder();
        for (int start = 20; start < 20 + count * periodSeconds; start += periodSeconds) {
            steps.append("; at " + start + " partition " + partition + "; at " + (start + seconds) + " heal");
        }
        return steps.toString();
    }

    @Test
    void delaysTheReturnFromTheSecondEvictionOnWithoutDoubling() throws PlanFormatException {
        LinkRun run = LinkRun.of("seconds 120" + outages("3", 4, 6, 25));

        assertTrue(run.ringMillis(26_000, 1, 2, 3) < 26_000 + RETURN_MILLIS, run::toString);
        for (long healMillis = 51_000; healMillis <= 101_000; healMillis += 25_000) {
            long outMillis = run.ringMillis(healMillis, 1, 2, 3) - healMillis;
            assertTrue(outMillis >= 10_000 - SAMPLE_MILLIS && outMillis < 10_000 + RETURN_MILLIS, run::toString);
        }
    }

    @Test
    void interruptionsShorterThanTheTokenTimeoutChangeNothing() throws PlanFormatException {
        LinkRun run = LinkRun.of("seconds 80" + outages("3", 5, 2.2, 12));

        assertFalse(run.hadRingChange(), run::toString);
        assertEquals(List.of(), run.nodesThatLostQuorum());
    }

    @Test
    void outagesOfTheWholeNetworkCountForNoNode() throws PlanFormatException {
        LinkRun run = LinkRun.of("set quarantine_time 60000; seconds 95" + outages("1 | 2 | 3", 5, 5, 15));

        assertEquals(List.of(1, 2, 3), run.nodesThatLostQuorum());
        assertTrue(run.ringMillis(85_000, 1, 2, 3) < 85_000 + RETURN_MILLIS, run::toString);
    }

    @Test
    void ringWithADaemonQuarantinesNoNode() throws PlanFormatException {
        LinkRun run = LinkRun.of("daemons 1; set quarantine_time 60000; seconds 95" + outages("3", 3, 12, 25));

        assertTrue(run.ringMillis(82_000, 1, 2, 3) < 82_000 + RETURN_MILLIS, run::toString);
    }

    @Test
    void nodeBeyondTheRangeOfOneRelayStaysOutAfterItsRestart() throws PlanFormatException {
        LinkRun run = LinkRun.of("nodes 9; seconds 100; at 20 separate 1 | 3 4 5 6 7 8 9; at 25 separate 2 | 7 8 9;"
                + " at 40 restart 1; at 90 restore");

        assertEquals(0, run.countRings(9, 40_000, 90_000), run::toString);
        assertTrue(run.ringMillis(90_000, 1, 2, 3, 4, 5, 6, 7, 8, 9) < 90_000 + RETURN_MILLIS, run::toString);
    }

    @Test
    void nodeThatStartsBeyondTheRangeOfOneRelayDisturbsTheRingOnlyOnce() throws PlanFormatException {
        LinkRun run = LinkRun.of("nodes 9; seconds 100; at 20 crash 1; at 30 separate 1 | 3 4 5 6 7 8 9;"
                + " at 30 separate 2 | 7 8 9; at 40 start 1; at 90 restore");

        assertTrue(run.countRings(9, 40_000, 90_000) <= 1, run::toString);
    }

    @Test
    void repeatedPlannedOutagesChangeNothing() throws PlanFormatException {
        StringBuilder steps = new StringBuilder("nodes 3; seconds 50");
        for (int second = 20; second < 44; second += 3) {
            steps.append("; at %d disable 3 link 0; at %d enable 3 link 0".formatted(second, second + 2));
        }

        assertEquals(0, run(steps.toString(), 1).ringChanges());
    }

    /** The first report of a node after a pause still claims that the node is healthy. */
    @Test
    void pausesOfAllOtherNodesDoNotQuarantineTheRunningNode() throws PlanFormatException {
        String steps = "nodes 5; seconds 35; at 20 pause 1 1200 ms; at 21.4 pause 1 2600 ms; at 21.4 pause 3 2600 ms;"
                + " at 21.4 pause 4 2600 ms; at 21.4 pause 5 2600 ms";

        assertEquals(5, run(steps, 1).members());
    }
}
