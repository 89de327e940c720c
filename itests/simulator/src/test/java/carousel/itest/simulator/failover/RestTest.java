package carousel.itest.simulator.failover;

import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.simulator.Simulation;
import carousel.itest.simulator.plan.Experiment;
import carousel.itest.simulator.plan.PlanFormatException;
import carousel.itest.simulator.plan.PlanReader;
import carousel.totem.internal.TotemComponent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Counts what the ring and its links do while nothing happens. */
class RestTest {
    @Test
    void onlyHeartbeatsAndReportsWakeAnIdleMember() throws PlanFormatException {
        List<String> plan =
                List.of("nodes 3", "links 1", "set token 3000", "traffic 0/s", "at 0 start all", "seconds 81");
        Experiment experiment = new Experiment(PlanReader.read(plan, 0, 0), 1, new TotemComponent());
        Simulation simulation = experiment.simulation();
        List<Long> counts = new ArrayList<>();
        // Node 1 is the representative, which also has a timer for holding the token.
        simulation.afterMillis(20_000, () -> counts.add(simulation.node(2).timerWakeUps()));
        simulation.afterMillis(80_000, () -> counts.add(simulation.node(2).timerWakeUps()));
        experiment.run();

        long perMinute = counts.get(1) - counts.get(0);
        // There are 300 heartbeats, and the links and the ring each evaluate the peers' 12 reports.
        assertTrue(perMinute <= 300 + 2 * 12 + 5, perMinute + " wake-ups in a minute");
    }
}
