package carousel.service.sam.internal.singleton.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.sam.Application;
import carousel.service.sam.internal.host.Guard;
import carousel.service.sam.internal.host.LocalHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real guard that gets nothing but the lease, as when the JVM is frozen. */
class GuardLeaseTest {
    private static final long TOKEN = 4711;
    private static final long FOREVER_MILLIS = 600_000;

    /** Prints the pid of a child in another session, and survives SIGTERM. */
    private static final String PROGRAM = "trap 'echo warned' TERM; setsid sleep 600 & echo $!; while :; do wait; done";

    @TempDir
    Path directory;

    private LocalHost host;
    private Guard guard;
    private GuardLease lease;
    private InstanceLease.Holder holder;

    @BeforeEach
    void startGuard() throws IOException {
        host = new LocalHost(directory, directory);
        guard = new Guard(host.startGuard(Application.of("app", List.of("sh"))));
        lease = new GuardLease(guard.process());
        holder = lease.begin(TOKEN, "TERM");
    }

    @AfterEach
    void stopGuard() throws Exception {
        lease.close();
        guard.process().getOutputStream().close();
        signalGuard("CONT");
        guard.process().waitFor();
    }

    private Process launch() throws IOException {
        return host.start(Application.of("app", List.of("sh", "-c", PROGRAM)), 1, guard.pid(), null);
    }

    private Process start() throws Exception {
        assertTrue(endIn(FOREVER_MILLIS));
        Process instance = launch();
        guard.guard(instance);
        await(() -> !output().isEmpty());
        return instance;
    }

    private boolean endIn(long millis) {
        return holder.setEnd(OptionalLong.of(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis)));
    }

    private List<String> output() throws IOException {
        return Files.readAllLines(directory.resolve("app/output.log"));
    }

    private void signalGuard(String signal) throws Exception {
        new ProcessBuilder("sh", "-c", "kill -s " + signal + " " + guard.pid())
                .start()
                .waitFor();
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(10);
        }
    }

    private List<ProcessHandle> timers() {
        return guard.process()
                .descendants()
                .filter(process -> process.info().command().orElse("").endsWith("/sleep"))
                .toList();
    }

    /** Checks the time that the guard has requested, which does not depend on the load of the machine. */
    private static void assertWithinStopTime(ProcessHandle timer) {
        for (String seconds : timer.info().arguments().orElse(new String[0])) {
            assertTrue(Double.parseDouble(seconds) * 1000 <= InstanceLease.STOP_MILLIS, "sleep " + seconds);
        }
    }

    /** Checks that the guard has read all commands and has sent no warning, by making it send the first one. */
    private void assertNotWarned(Process instance) throws Exception {
        assertEquals(1, output().size(), output().toString());
        guard.signal("TERM", instance);
        await(() -> output().contains("warned"));
        assertFalse(lease.hasStopped(TOKEN));
    }

    @Test
    void warnsOnceAtTheEndOfTheLeaseAndKillsAllProcessesAfterTheStopTime() throws Exception {
        Process instance = start();
        ProcessHandle child = ProcessHandle.of(Long.parseLong(output().get(0))).orElseThrow();
        await(() -> timers().size() == 1);
        List<ProcessHandle> earlierTimers = timers();
        long beginNanos = System.nanoTime();
        endIn(300);
        await(() -> output().contains("warned"));
        guard.signal("TERM", instance);
        endIn(FOREVER_MILLIS);
        holder.setEnd(OptionalLong.empty());
        await(() -> {
            timers().stream()
                    .filter(timer -> !earlierTimers.contains(timer))
                    .forEach(GuardLeaseTest::assertWithinStopTime);
            return !instance.isAlive();
        });
        assertEquals(137, instance.waitFor());
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
        assertTrue(millis > 2100, millis + " ms");
        await(() -> child.info().command().isEmpty());
        assertEquals(List.of("warned"), output().subList(1, output().size()));
        assertTrue(lease.hasStopped(TOKEN));
    }

    @Test
    void killsWithoutDelayOnceTheStopTimeHasPassed() throws Exception {
        Process instance = start();
        endIn(-InstanceLease.STOP_MILLIS);
        holder = lease.begin(TOKEN + 1, "TERM"); // cancels a kill that is not due yet
        guard.signal("USR1", instance); // gives a surviving instance another exit status
        assertEquals(137, instance.waitFor());
    }

    @Test
    void renewalsKeepTheInstanceWithoutAForkEach() throws Exception {
        Process instance = start();
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(2500);
        while (System.nanoTime() < endNanos) {
            assertTrue(endIn(2000));
            assertTrue(guard.process().children().count() <= 2, "one timer for each shortening of the lease");
            assertFalse(instance.waitFor(50, TimeUnit.MILLISECONDS));
        }
        assertNotWarned(instance);
    }

    @Test
    void hasNoDeadlineWithoutALease() throws Exception {
        Process instance = start();
        endIn(1500);
        holder.setEnd(OptionalLong.empty());
        await(() -> guard.process().children().count() == 2);
        await(() -> guard.process().children().count() == 1); // the timer has expired
        assertNotWarned(instance);
    }

    @Test
    void stoppedGuardNeverBlocksTheCallerAndGainsNoTime() throws Exception {
        Process instance = start();
        signalGuard("STOP");
        endIn(-InstanceLease.STOP_MILLIS);
        int accepted = 0;
        for (int renewal = 0; renewal < 100_000; renewal++) {
            accepted += endIn(FOREVER_MILLIS) ? 1 : 0;
        }
        assertTrue(accepted < 1000, accepted + " renewals were accepted");
        signalGuard("CONT");
        assertEquals(137, instance.waitFor());
    }

    @Test
    void killsAnInstanceThatStartsTooLateButNotTheNextOne() throws Exception {
        endIn(-1000);
        Process late = launch();
        guard.guard(late);
        assertEquals(137, late.waitFor());
        guard.instanceExited(late);
        await(() -> lease.hasStopped(TOKEN));
        holder = lease.begin(TOKEN, "TERM");
        endIn(0);
        await(() -> lease.hasStopped(TOKEN)); // shows that the guard has finished killing
        holder = lease.begin(TOKEN, "TERM");
        Files.delete(directory.resolve("app/output.log"));
        assertNotWarned(start());
    }

    @Test
    void leavesNoTimerBehind() throws Exception {
        endIn(FOREVER_MILLIS);
        await(() -> guard.process().descendants().count() == 2);
        List<ProcessHandle> timer = guard.process().descendants().toList();
        guard.exit();
        await(() -> timer.stream().allMatch(process -> process.info().command().isEmpty()));
    }
}
