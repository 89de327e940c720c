package carousel.itest.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.totem.TotemSettings;
import carousel.totem.internal.TotemComponent;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A parent connects to many satellites at once only while its attempts end quickly. */
class SlowConnectsTest {
    private static final int COUNT = 70;

    @ParameterizedTest
    @CsvSource({"500, 32", "4000, 8"})
    void concurrentAttemptsDependOnTheirDuration(int attemptMillis, int expectedPeak) {
        Simulation simulation = new Simulation(11, new TotemComponent());
        SimulatedSatellites satellites = simulation.addSatellites(COUNT);
        satellites.stopFaults();
        satellites.delayConnects(Duration.ofMillis(attemptMillis));
        simulation.add(TotemSettings.defaults(1, 3000));
        simulation.node(1).start();
        int peak = 0;
        for (int elapsedMillis = 0; elapsedMillis < 45_000; elapsedMillis += 100) {
            simulation.runMillis(100);
            peak = Math.max(peak, satellites.pendingConnects());
        }
        assertEquals(expectedPeak, peak);
        assertEquals(COUNT, satellites.parent(1).overview().parents().get(0).satelliteCount());
    }
}
