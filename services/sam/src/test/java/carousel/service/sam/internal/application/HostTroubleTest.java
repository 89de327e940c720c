package carousel.service.sam.internal.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.host.ExitReport;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests a host that lacks a program for a while, cannot run health checks, or cannot kill processes. */
class HostTroubleTest {
    private static final Application FIRST = Application.of("app", List.of("first"));
    private static final Application SECOND = Application.of("app", List.of("second"));

    private final FakeMachine machine = new FakeMachine();
    private final Supervisor supervisor =
            new Supervisor(machine.context(), (mainClass, classPath, options) -> List.of(mainClass));

    private void configure(Application... applications) {
        supervisor.configure(new SamConfiguration(List.of(applications), new TreeMap<>()));
        machine.loop.run();
    }

    private void configureWithoutProgram(Application application) {
        machine.problems.put("app", "there is no program");
        configure(application);
        machine.loop.advanceMillis(100_000);
    }

    private ApplicationStatus status() {
        return supervisor.status().get(0);
    }

    private List<String> problemKinds() {
        return supervisor.problems().stream()
                .filter(Problem::isFault)
                .map(Problem::kind)
                .toList();
    }

    @Test
    void startsWithinTheRestartDelayOfTheInstallation() {
        configureWithoutProgram(FIRST);
        assertEquals(State.FAILED, status().state());
        machine.problems.put("app", "there is no user");
        machine.loop.advanceMillis(30_000);
        assertEquals("there is no user", status().lastFailure());
        machine.problems.clear();
        machine.loop.advanceMillis(30_000);
        assertEquals(State.RUNNING, status().state());
        assertEquals("", status().lastFailure());
    }

    @Test
    void startChecksTheHostAgain() {
        configureWithoutProgram(FIRST);
        assertThrows(CorosyncException.class, () -> supervisor.start("app"));
        machine.problems.clear();
        supervisor.start("app");
        assertEquals(State.RUNNING, status().state());
    }

    @Test
    void reloadRetriesAFailedStartWithoutDelay() {
        configure(FIRST);
        machine.problems.put("app", "there is no program");
        machine.exitLastInstance(1);
        machine.loop.advanceMillis(100_000);
        machine.problems.clear();
        configure(FIRST);
        assertEquals(State.RUNNING, status().state());
    }

    @Test
    void appliesNewSettingsWhenTheirProgramAppears() {
        configure(FIRST);
        configureWithoutProgram(SECOND);
        assertEquals(List.of("application_settings_rejected"), problemKinds());
        machine.problems.clear();
        machine.loop.advanceMillis(30_000);
        assertEquals(SECOND.command(), machine.lastCommand);
        assertEquals(List.of(), problemKinds());
    }

    @Test
    void stoppedOrRemovedApplicationDoesNotStartAfterTheInstallation() {
        configureWithoutProgram(FIRST);
        assertTrue(supervisor.stop("app").isDone());
        machine.problems.clear();
        machine.loop.advanceMillis(30_000);
        assertEquals(State.STOPPED, status().state());
        configure();
        configureWithoutProgram(FIRST);
        configure();
        machine.problems.clear();
        machine.loop.advanceMillis(30_000);
        assertEquals(List.of(), supervisor.status());
        assertTrue(machine.processes.isEmpty());
    }

    @Test
    void checkThatCannotRunNeverCountsAgainstTheApplication() {
        machine.isHealthy = true;
        configure(FIRST.withHealth(new Health.Command(List.of("check")), 1000));
        machine.canCheck = false;
        machine.loop.advanceMillis(100_000);
        assertEquals(List.of(), machine.signals);
        assertEquals(List.of("application_unchecked"), problemKinds());
        machine.canCheck = true;
        machine.isHealthy = false;
        machine.loop.advanceMillis(1500);
        assertEquals("failed 3 health checks in a row (last result: HTTP status 503)", status().lastFailure());
        assertEquals(List.of(), problemKinds());
    }

    @Test
    void handoverLeavesNoCallbackOrStackTraceOnTheRunningProcesses() {
        configure(FIRST);
        supervisor.handOver();
        for (FakeProcess process : machine.processes.values()) {
            CompletableFuture<Process> exit = process.exitFutures.get(0);
            assertEquals(0, exit.getNumberOfDependents());
            assertFalse(exit.isCompletedExceptionally());
        }
    }

    @Test
    void checkThatWaitsForAThreadDoesNotCountEither() {
        machine.isHealthy = true;
        configure(FIRST.withHealth(new Health.Command(List.of("check")), 1000));
        machine.probeMillis = 100_000;
        machine.lacksThreads = true;
        machine.loop.advanceMillis(50_000);
        assertEquals(List.of(), machine.signals);
        assertEquals(List.of("application_unchecked"), problemKinds());
    }

    @Test
    void checkThatWasJustSubmittedDoesNotExcuseAFailedOne() {
        machine.isHealthy = true;
        machine.probeMillis = 10;
        configure(FIRST.withHealth(new Health.Command(List.of("check")), 1000));
        machine.loop.advanceMillis(100);
        machine.isHealthy = false;
        machine.probeMillis = 50;
        machine.lacksThreads = true;
        machine.loop.advanceMillis(1500);
        assertEquals("failed 3 health checks in a row (last result: HTTP status 503)", status().lastFailure());
    }

    @Test
    void shortageOfThreadsAfterAFailedCheckExtendsTheStartTimeout() {
        configure(ApplicationKeys.parse(
                Map.of(
                        "name",
                        "app",
                        "command",
                        "first",
                        "health",
                        "command check",
                        "interval",
                        "1000",
                        "start_timeout",
                        "5000"),
                (mainClass, classPath, options) -> List.of(mainClass)));
        machine.loop.advanceMillis(1000);
        machine.probeMillis = 100_000;
        machine.lacksThreads = true;
        machine.loop.advanceMillis(50_000);
        assertEquals(List.of(), machine.signals);
        assertEquals(List.of("application_unchecked"), problemKinds());
    }

    @Test
    void checkThatCannotRunDoesNotExtendTheStartTimeout() {
        machine.canCheck = false;
        configure(ApplicationKeys.parse(
                Map.of("name", "app", "command", "first", "health", "command check", "start_timeout", "5000"),
                (mainClass, classPath, options) -> List.of(mainClass)));
        machine.loop.advanceMillis(5500);
        assertEquals(
                "did not become ready within 5000 ms (its health check cannot be run: unable to create native thread)",
                status().lastFailure());
    }

    @Test
    void instanceEndsOnlyWhenItsLastProcessIsGone() {
        configure(FIRST);
        machine.unkillable = 1;
        CompletableFuture<Void> restarted = supervisor.restart("app");
        machine.loop.advanceMillis(100_000);
        assertFalse(restarted.isDone());
        assertEquals(State.STOPPING, status().state());
        assertEquals(List.of("application_unkillable"), problemKinds());
        machine.unkillable = 0;
        machine.loop.advanceMillis(1000);
        assertTrue(restarted.isDone());
        assertEquals(2, status().instance());
    }

    @Test
    void failureNamesTheExhaustedResource() {
        configure(FIRST);
        machine.exitReport = new ExitReport(0, true, false);
        machine.exitLastInstance(137);
        assertEquals("was killed by signal 9 after it ran out of memory", status().lastFailure());
    }

    @Test
    void unitIsStartingUntilItIsActiveAndEndsOnlyWhenItsProcessesAreGone() {
        configure(Application.ofUnit("app", "web.service"));
        machine.loop.advanceMillis(1000);
        assertEquals(State.STARTING, status().state());
        machine.isHealthy = true;
        machine.units.stuck = "web.service";
        machine.loop.advanceMillis(100);
        assertEquals(State.RUNNING, status().state());
        machine.exitLastInstance(64);
        machine.loop.advanceMillis(100_000);
        assertEquals(State.STOPPING, status().state());
        assertEquals(List.of("application_unkillable"), problemKinds());
        machine.units.stuck = "";
        machine.loop.advanceMillis(2000);
        assertEquals(2, status().instance());
        assertEquals("exited, because web.service has failed", status().lastFailure());
    }

    @Test
    void otherUnitsGetTheStopTimeoutAfterAFailureAndAMountThatRemainsIsCritical() {
        machine.isHealthy = true;
        configure(Application.ofUnit("app", "srv.mount db.service"));
        machine.units.stuck = "srv.mount";
        machine.exitLastInstance(65);
        assertEquals(Application.STOP_TIMEOUT_MILLIS, machine.units.graceMillis);
        machine.loop.advanceMillis(10_000);
        assertEquals(0, machine.units.graceMillis);
        assertEquals(State.STOPPING, status().state());
        assertEquals(List.of("mount_not_released"), problemKinds());
        machine.units.stuck = "";
        machine.loop.advanceMillis(2000);
        assertEquals("exited, because db.service has failed", status().lastFailure());
    }

    @Test
    void firstHealthCheckOfAUnitDoesNotWaitForTheInterval() {
        machine.isHealthy = true;
        machine.areUnitsStarting = true;
        configure(Application.ofUnit("app", "db.service").withHealth(new Health.Command(List.of("check")), 60_000));
        machine.loop.advanceMillis(1000);
        assertEquals(State.STARTING, status().state());
        machine.areUnitsStarting = false;
        machine.loop.advanceMillis(100);
        assertEquals(State.RUNNING, status().state());
    }

    @Test
    void unitsAreKilledWhenTheirGuardExitsDuringACleanStop() {
        configure(Application.ofUnit("app", "db.service web.service"));
        machine.units.stuck = "web.service";
        machine.exitLastInstance(64);
        machine.process(machine.guards.iterator().next()).exit(137);
        machine.loop.run();
        assertEquals(0, machine.units.graceMillis);
    }

    @Test
    void reportsAnApplicationThatNeverBecomesHealthy() {
        machine.isHealthy = false;
        configure(FIRST.withHealth(new Health.Command(List.of("check")), 1000));
        machine.loop.advanceMillis(59_000);
        assertEquals(List.of(), problemKinds());
        machine.loop.advanceMillis(2000);
        assertEquals(List.of("application_unhealthy"), problemKinds());
        machine.isHealthy = true;
        machine.loop.advanceMillis(1000);
        assertEquals(List.of(), problemKinds());
    }
}
