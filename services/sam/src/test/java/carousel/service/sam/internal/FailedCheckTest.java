package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.diagnosis.Problem;
import carousel.api.sam.Application;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what the supervisor reports and does when a health check fails. */
class FailedCheckTest {
    private static final Health CHECK = new Health.Command(List.of("check"));
    private static final Application PROGRAM =
            Application.of("app", List.of("program")).withHealth(CHECK, 1000);
    private static final Application UNIT =
            Application.ofUnit("app", "db.service").withHealth(CHECK, 1000);

    private final FakeMachine machine = new FakeMachine();
    private final Supervisor supervisor =
            new Supervisor(machine.context(), (mainClass, classPath, options) -> List.of(mainClass));

    private void startHealthy(Application application) {
        machine.isHealthy = true;
        supervisor.add(application);
        machine.loop.run();
    }

    private void failUntilWarned(Application application) {
        machine.exitsOnWarning = false;
        startHealthy(application);
        machine.isHealthy = false;
        machine.loop.advanceMillis(1000);
        assertEquals(List.of("TERM"), machine.signals);
    }

    @Test
    void hangingCheckIsReportedAsATimeout() {
        startHealthy(PROGRAM);
        machine.probeMillis = 1000;
        machine.loop.advanceMillis(1000);
        assertEquals(
                "passed no health check for 1000 ms (last result: timeout)",
                supervisor.status().get(0).lastFailure());
    }

    @Test
    void problemOfASlowStartHasTheLastResult() {
        supervisor.add(PROGRAM);
        machine.loop.advanceMillis(61_000);
        assertEquals(
                List.of("Application app has passed no health check since its start (last result: HTTP status 503)."),
                supervisor.problems().stream().map(Problem::message).toList());
    }

    @Test
    void unhealthyUnitGetsItsStopTimeout() {
        failUntilWarned(UNIT);
        machine.loop.advanceMillis(UNIT.stopTimeoutMillis() - 1);
        assertEquals(List.of("TERM"), machine.signals);
        machine.loop.advanceMillis(1);
        assertEquals(List.of("TERM", "KILL"), machine.signals);
    }

    @Test
    void lossOfQuorumShortensTheStopOfAnUnhealthyUnit() {
        machine.isQuorate = true;
        failUntilWarned(UNIT.withPolicy(Recovery.RESTART, true, false));
        machine.isQuorate = false;
        supervisor.quorumChanged(false);
        machine.loop.advanceMillis(1000);
        assertEquals(List.of("TERM", "KILL"), machine.signals);
    }
}
