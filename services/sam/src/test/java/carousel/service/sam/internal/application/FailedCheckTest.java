package carousel.service.sam.internal.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import carousel.service.sam.internal.config.ApplicationKeys;
import java.util.List;
import java.util.Map;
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
        machine.loop.advanceMillis(1500);
        assertEquals(List.of("TERM"), machine.signals);
    }

    @Test
    void hangingCheckIsReportedAsATimeout() {
        startHealthy(PROGRAM);
        machine.probeMillis = 100_000;
        machine.loop.advanceMillis(3750);
        assertEquals(
                "failed 3 health checks in a row (last result: timeout)",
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
    void recoveryThatAHighFallToleratesIsReported() {
        startHealthy(UNIT.withFall(240));
        machine.isHealthy = false;
        machine.loop.advanceMillis(60_000);
        assertEquals(List.of(), machine.signals);
        assertEquals(
                List.of("application_unhealthy"),
                supervisor.problems().stream().map(Problem::kind).toList());
        machine.isHealthy = true;
        machine.loop.advanceMillis(1000);
        assertEquals(List.of(), supervisor.problems());
    }

    @Test
    void unhealthyUnitGetsItsStopTimeout() {
        failUntilWarned(UNIT);
        machine.loop.advanceMillis(Application.STOP_TIMEOUT_MILLIS - 1);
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

    @Test
    void onlyConsecutiveFailuresCount() {
        startHealthy(PROGRAM.withFall(5));
        for (int round = 0; round < 20; round++) {
            machine.isHealthy = false;
            machine.loop.advanceMillis(4 * 500);
            machine.isHealthy = true;
            machine.loop.advanceMillis(500);
        }
        assertEquals(List.of(), machine.signals);
        machine.isHealthy = false;
        machine.loop.advanceMillis(5 * 500);
        assertEquals(List.of("TERM"), machine.signals);
    }

    @Test
    void checkThatFailsAcrossAPauseOfTheSupervisorDoesNotCount() {
        startHealthy(PROGRAM.withFall(1));
        machine.probeMillis = 100;
        machine.isHealthy = false;
        machine.loop.advanceMillis(550);
        machine.loop.sleepMillis(10_000);
        machine.loop.advanceMillis(1);
        assertEquals(List.of(), machine.signals);
        machine.loop.advanceMillis(200);
        assertEquals(List.of("TERM"), machine.signals);
    }

    @Test
    void pauseOfTheSupervisorDoesNotUseUpTheStartTimeout() {
        supervisor.add(with(PROGRAM, "start_timeout", "5000"));
        machine.loop.sleepMillis(60_000);
        machine.loop.advanceMillis(3000);
        assertEquals(List.of(), machine.signals);
        machine.loop.advanceMillis(2000);
        assertEquals(List.of("TERM"), machine.signals);
    }

    @Test
    void longIntervalDoesNotDelayTheFirstSuccess() {
        supervisor.add(PROGRAM.withHealth(CHECK, 600_000));
        machine.loop.advanceMillis(2000);
        machine.isHealthy = true;
        machine.loop.advanceMillis(200);
        assertEquals(State.RUNNING, supervisor.status().get(0).state());
    }

    @Test
    void slowStartsAndStopsDoNotResetTheCountOfRestarts() {
        machine.exitsOnWarning = false;
        supervisor.add(with(with(UNIT, "stop_timeout", "120000"), "restart_limit", "1"));
        for (int round = 0; round < 2; round++) {
            machine.loop.advanceMillis(100_000);
            machine.isHealthy = true;
            machine.loop.advanceMillis(1000);
            machine.isHealthy = false;
            machine.loop.advanceMillis(125_000);
        }
        assertEquals(State.FAILED, supervisor.status().get(0).state());
    }

    @Test
    void rejectsACountThatCannotApply() {
        assertThrows(IllegalArgumentException.class, () -> with(PROGRAM, "fall", "0"));
        assertThrows(IllegalArgumentException.class, () -> with(PROGRAM.withFall(2), "health", "heartbeat"));
    }

    private static Application with(Application application, String key, String value) {
        Map<String, String> keys = ApplicationKeys.of(application);
        keys.put(key, value);
        return ApplicationKeys.parse(keys, (mainClass, classPath, options) -> List.of(mainClass));
    }
}
