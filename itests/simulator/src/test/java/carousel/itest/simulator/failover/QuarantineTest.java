package carousel.itest.simulator.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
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

/** Checks which faults cause a quarantine, with the real link layer. Each run also checks properties W-1 to W-5. */
class QuarantineTest {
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
    void extremeLossQuarantinesTheNode(int nodes, int lossPercent, long seed) throws PlanFormatException {
        String loss = "at 20 loss " + lossPercent + "% ";

        Probe.Result result = run("nodes " + nodes + "; seconds 32; " + loss + "from 3; " + loss + "to 3", seed);

        assertEquals(nodes - 1, result.members(), result.toString());
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 7})
    void lossThatBlocksLongMessagesQuarantinesTheNodeInTime(long seed) throws PlanFormatException {
        Probe.Result result = run(ShapeWriter.standard(FaultShape.LOSSY_BULK, seed, 5, List.of(), 8000), seed);

        assertTrue(result.longestGapMillis() <= 4500, result.toString());
    }

    /** Each outage ends before Corosync's timeouts do, and the links come up before the next one begins. */
    @ParameterizedTest
    @ValueSource(strings = {"5", "1 2 3 4"})
    void flappingNodeStallsAMixedRingOnlyOnce(String daemons) throws PlanFormatException {
        String steps = "nodes 5; seconds 48; at 20 partition 5; at 29 heal; at 34 partition 5; at 43 heal; daemons ";

        assertEquals(1, run(steps + daemons, 1).ringChanges());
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
