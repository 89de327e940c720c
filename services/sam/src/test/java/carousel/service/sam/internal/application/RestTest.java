package carousel.service.sam.internal.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the supervisor polls only while an application has processes, and misses nothing by that. */
class RestTest {
    private static final Application APP = Application.of("app", List.of("program"));

    private final FakeMachine machine = new FakeMachine();
    private final Supervisor supervisor =
            new Supervisor(machine.context(), (mainClass, classPath, options) -> List.of(mainClass));

    private ApplicationStatus status() {
        return supervisor.status().getFirst();
    }

    private void stopAndRest() {
        var _ = supervisor.stop("app");
        machine.loop.advanceMillis(60_000);
    }

    /** Lets a process exit as at the task limit, where the JDK has no thread to report that. */
    private void exitUnreported(long pid) {
        machine.process(pid).losesExit = true;
        machine.process(pid).exit(1);
    }

    @Test
    void idleSingletonNeedsNoWakeUp() {
        machine.isQuorate = true;
        supervisor.add(APP.asSingleton());
        machine.loop.advanceMillis(10_000);

        assertEquals(State.STANDBY, status().state());
        assertEquals(0, WakeUps.inAMinute(machine.loop));
    }

    @Test
    void runningApplicationsShareOneWakeUpPerSecond() {
        supervisor.add(APP);
        machine.loop.advanceMillis(300);
        supervisor.add(Application.of("other", List.of("program")));

        assertEquals(60, WakeUps.inAMinute(machine.loop));
    }

    @Test
    void noticesAnUnreportedExitWithinASecondAfterARest() {
        supervisor.add(APP);
        stopAndRest();
        supervisor.start("app");
        machine.loop.advanceMillis(60_000);

        exitUnreported(status().processId());
        machine.loop.advanceMillis(1000);

        assertEquals(1, status().restarts());
    }

    @Test
    void noticesTheUnreportedExitOfAGuardWithoutAnInstance() {
        supervisor.add(APP.withPolicy(APP.recovery(), true, false));
        machine.loop.advanceMillis(60_000);
        assertEquals(State.WAITING_FOR_QUORUM, status().state());

        exitUnreported(status().supervisorId());
        machine.loop.advanceMillis(1000);

        assertEquals(0, status().supervisorId());
    }

    @Test
    void trimsTheLastOutputOfAStoppedApplication() {
        supervisor.add(APP);
        machine.loop.advanceMillis(60_000);
        machine.trimPolls = 0;

        stopAndRest();

        assertTrue(machine.trimPolls >= 5, "the trimmer checks a quiet file at every fifth poll");
    }

    @Test
    void reportsAKillOfLeftoverUnitsWithinASecond() {
        supervisor.add(APP.asSingleton());
        machine.loop.advanceMillis(60_000);
        machine.stateChanges = 0;

        supervisor.find("app").killed("was killed");
        machine.loop.advanceMillis(1000);

        assertEquals(1, machine.stateChanges);
    }
}
