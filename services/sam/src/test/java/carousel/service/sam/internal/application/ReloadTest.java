package carousel.service.sam.internal.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.stop.StopTimeouts;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests reloads while applications are slow to stop. */
class ReloadTest {
    private static final Application FIRST = Application.of("app", List.of("first"));
    private static final Application SECOND = Application.of("app", List.of("second"));
    private static final Application THIRD = Application.of("app", List.of("third"));

    private final FakeMachine machine = new FakeMachine();
    private final Supervisor supervisor =
            new Supervisor(machine.context(), (mainClass, classPath, options) -> List.of(mainClass));

    @BeforeEach
    void start() {
        machine.exitsOnWarning = false;
        configure(FIRST);
        assertEquals(State.RUNNING, status().state());
    }

    private void configure(Application... applications) {
        supervisor.configure(new SamConfiguration(List.of(applications), new TreeMap<>()));
        machine.loop.run();
    }

    private ApplicationStatus status() {
        return supervisor.status().get(0);
    }

    private void assertRuns(Application application, int instance) {
        machine.loop.advanceMillis(StopTimeouts.COMMAND_MILLIS);
        assertEquals(State.RUNNING, status().state());
        assertEquals(instance, status().instance());
        assertEquals(application.command(), machine.lastCommand);
        assertEquals(1, supervisor.status().size());
    }

    @Test
    void keepsUnchangedApplicationRunning() {
        configure(FIRST);
        assertRuns(FIRST, 1);
        assertEquals(List.of(), machine.signals);
    }

    @Test
    void appliesLastOfSeveralReloads() {
        configure(SECOND);
        assertEquals(State.STOPPING, status().state());
        configure(THIRD);
        assertRuns(THIRD, 2);
        assertEquals(List.of("TERM", "KILL"), machine.signals);
    }

    @Test
    void restartsApplicationWhenChangeIsReverted() {
        configure(SECOND);
        configure(FIRST);
        assertRuns(FIRST, 2);
    }

    @Test
    void restartsApplicationThatIsRemovedAndAddedAgain() {
        configure();
        configure(FIRST);
        assertRuns(FIRST, 2);
        configure(SECOND);
        configure();
        machine.loop.advanceMillis(StopTimeouts.COMMAND_MILLIS);
        assertEquals(List.of(), supervisor.status());
    }

    @Test
    void keepsOldSettingsAndReportsRejection() {
        machine.problems.put("app", "there is no program second");
        configure(SECOND);
        assertEquals(State.RUNNING, status().state());
        assertEquals(
                "keeps its previous settings, because those in corosync.conf are rejected: there is no program second",
                status().lastFailure());
        configure(FIRST);
        assertEquals("", status().lastFailure());
        assertEquals(1, status().instance());
    }

    @Test
    void reloadDoesNotAffectApplicationsAddedThroughApi() {
        Application own = Application.of("own", List.of("program"));
        supervisor.add(own);
        configure(FIRST, Application.of("own", List.of("other")));
        assertEquals(
                "keeps its previous settings, because those in corosync.conf are rejected: its name is already used by an application that was added through the API",
                supervisor.status().get(1).lastFailure());
        assertThrows(CorosyncException.class, () -> supervisor.remove("app"), "it is in the file");
        var removed = supervisor.remove("own");
        assertEquals(2, supervisor.status().size());
        machine.loop.advanceMillis(StopTimeouts.COMMAND_MILLIS);
        assertTrue(removed.isDone());
        assertEquals(Map.of("app", State.RUNNING, "own", State.FAILED), states());
        configure(FIRST);
        assertEquals(Map.of("app", State.RUNNING), states());
    }

    private Map<String, State> states() {
        Map<String, State> states = new TreeMap<>();
        supervisor.status().forEach(status -> states.put(status.name(), status.state()));
        return states;
    }
}
