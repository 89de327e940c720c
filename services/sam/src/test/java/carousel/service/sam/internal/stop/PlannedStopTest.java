package carousel.service.sam.internal.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.quorum.QuorumState;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import carousel.service.sam.internal.application.FakeMachine;
import carousel.service.sam.internal.application.Supervisor;
import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.service.sam.internal.config.SamConfiguration;
import carousel.service.sam.internal.singleton.Singletons;
import carousel.service.sam.internal.singleton.SupervisorServices;
import carousel.service.sam.internal.singleton.lease.NodeLease;
import carousel.service.sam.internal.singleton.token.TokenFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the times of a node's stop with an application that ignores the warning signal. */
class PlannedStopTest {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final ApplicationKeys.JavaCommand JAVA = (mainClass, classPath, options) -> List.of(mainClass);

    private final FakeMachine machine = new FakeMachine();
    private final Supervisor supervisor = new Supervisor(machine.context(), JAVA);
    private PlannedStop stop;

    @BeforeEach
    void start(@TempDir Path directory) {
        SupervisorServices services = new SupervisorServices(
                () -> null,
                () -> QuorumState.UNDECIDED,
                () -> false,
                new NodeLease(machine.loop::nanoTime),
                () -> null,
                AtomicLong::new,
                CompletableFuture::new,
                () -> null,
                () -> {},
                () -> {},
                () -> {});
        Singletons singletons =
                new Singletons(machine.loop, supervisor, services, new TokenFile(directory), machine.units, machine);
        stop = new PlannedStop(machine.loop, supervisor, singletons, () -> null);
        machine.exitsOnWarning = false;
        configure("db");
    }

    private void configure(String name) {
        Map<String, String> keys = Map.of("name", name, "command", "db", "stop_timeout", Long.toString(HOUR_MILLIS));
        supervisor.configure(new SamConfiguration(List.of(ApplicationKeys.parse(keys, JAVA)), new TreeMap<>()));
        machine.loop.run();
    }

    private void advance(long millis) {
        machine.loop.run();
        machine.loop.advanceMillis(millis);
    }

    @Test
    void givesTheFullStopTimeout() {
        stop.beginNodeStop(false);
        advance(HOUR_MILLIS - 1);
        assertEquals(List.of("TERM"), machine.signals);
        assertEquals(PlannedStop.MARGIN_MILLIS + 1, stop.poll());
        advance(1);
        assertEquals(List.of("TERM", "KILL"), machine.signals);
        assertEquals(0, stop.poll());
    }

    @Test
    void waitsForAUnitWithoutAStopTimeoutUpToTheLimit() {
        machine.exitsOnWarning = true;
        supervisor.configure(new SamConfiguration(List.of(Application.ofUnit("web", "web.service")), new TreeMap<>()));
        advance(1000);
        machine.exitsOnWarning = false;
        stop.beginNodeStop(false);
        advance(StopTimeouts.MAX_UNITS_MILLIS - 1);
        assertEquals(PlannedStop.MARGIN_MILLIS + 1, stop.poll());
        assertFalse(stop.applicationsStopped().isDone());
        advance(1);
        assertEquals(0, stop.poll());
        assertTrue(stop.applicationsStopped().getNow(false));
    }

    @Test
    void interruptDoesNotEndTheWait() throws InterruptedException {
        stop.beginNodeStop(false);
        advance(1000);
        CompletableFuture<Boolean> wasInterrupted = new CompletableFuture<>();
        Thread waiter = new Thread(() -> {
            Thread.currentThread().interrupt();
            wasInterrupted.complete(stop.await());
        });
        waiter.start();
        while (waiter.isAlive() && waiter.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        assertFalse(wasInterrupted.isDone());
        machine.exitLastInstance(0);
        waiter.join();
        assertTrue(wasInterrupted.join());
    }

    @Test
    void endsWhenTheApplicationExits() {
        stop.beginNodeStop(false);
        advance(12_000);
        machine.exitLastInstance(0);
        assertEquals(0, stop.poll());
    }

    @Test
    void endsAfterTheMarginIfProcessesRemain() {
        machine.unkillable = 1;
        stop.beginNodeStop(false);
        advance(HOUR_MILLIS + PlannedStop.MARGIN_MILLIS - 1);
        stop.beginNodeStop(false);
        assertEquals(1, stop.poll());
        advance(1);
        assertEquals(0, stop.poll());
    }

    @Test
    void failureOfTheNodeShortensTheStop() {
        stop.beginNodeStop(false);
        advance(1000);
        stop.beginNodeStop(true);
        assertTrue(stop.poll() < PlannedStop.MARGIN_MILLIS);
        advance(PlannedStop.FAILURE_TIMEOUT_MILLIS);
        assertEquals(List.of("TERM", "KILL"), machine.signals);
    }

    @Test
    void reloadDuringTheStopStartsNothing() {
        stop.beginNodeStop(false);
        advance(1000);
        configure("web");
        assertEquals(
                List.of(State.STOPPING),
                supervisor.status().stream().map(status -> status.state()).toList());
    }
}
