package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.diagnosis.Problem;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.service.sam.internal.config.SamConfiguration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests a host that lacks a program for a while, or cannot run health checks. */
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
        return supervisor.problems().stream().map(Problem::kind).toList();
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
        assertEquals("passed no health check for 1000 ms", status().lastFailure());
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
}
