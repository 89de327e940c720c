package carousel.service.sam.internal.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.sam.Application;
import carousel.api.totem.Lease;
import carousel.itest.doubles.ManualLoop;
import carousel.service.sam.internal.application.probe.HealthProbes;
import carousel.service.sam.internal.host.ProcessHost;
import carousel.service.sam.internal.host.Units;
import carousel.service.sam.internal.io.ChildEndpoints;
import carousel.service.sam.internal.stop.KillLog;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests that only a successful release of all units ends an instance. */
class ReleaseRulesTest {
    private final ManualLoop loop = new ManualLoop();
    private final List<Long> graceMillis = new ArrayList<>();
    private CompletableFuture<String> result = new CompletableFuture<>();
    private int completions;
    private final Units units = (Units) Proxy.newProxyInstance(
            Units.class.getClassLoader(), new Class<?>[] {Units.class}, (self, method, arguments) -> {
                if (method.getName().equals("mountUsers")) {
                    return List.of();
                }
                graceMillis.add((Long) arguments[2]);
                return result;
            });
    private final UnitRelease release = new UnitRelease(loop, units, "db", List.of("srv.mount"), () -> completions++);

    private void assertRetriesUntilReleased(String reason) {
        release.start(0);
        loop.advanceMillis(60_000);
        assertEquals(0, completions);
        assertTrue(
                release.problems().toString().contains(reason),
                release.problems().toString());

        result = CompletableFuture.completedFuture("");
        loop.advanceMillis(2000);
        assertEquals(1, completions);
    }

    @Test
    void failedAttemptIsNoRelease() {
        result.completeExceptionally(new IOException("no response in time"));
        assertRetriesUntilReleased("no response in time");
    }

    @Test
    void remainingUnitIsNoRelease() {
        result.complete("srv.mount");
        assertRetriesUntilReleased("srv.mount");
    }

    @Test
    void oneSlowAttemptIsNoProblemYet() {
        release.start(0);
        loop.advanceMillis(20_000);
        result.complete("srv.mount");
        loop.advanceMillis(3000);
        assertEquals(List.of(), release.problems());
        loop.advanceMillis(2000);
        assertTrue(release.cannotUnmount());
    }

    @Test
    void endOfTheGraceTimeKillsImmediatelyAndTheReleaseCompletesOnce() {
        loop.advanceMillis(1000);
        release.start(90_000);
        loop.advanceMillis(60_000);
        release.endGrace();
        release.endGrace();
        assertEquals(List.of(90_000L, 0L), graceMillis);
        assertEquals(0, completions);

        result.complete("");
        loop.run();
        assertEquals(1, completions);
    }

    @Test
    void cancelledReleaseDoesNotStopTheUnitsAgain() {
        result.complete("srv.mount");
        release.start(0);
        loop.run();
        assertEquals(List.of(), release.problems());
        release.cancel();
        loop.advanceMillis(60_000);

        assertEquals(1, graceMillis.size());
    }

    @Test
    void instanceLastsUntilItsSubreaperHasExited() throws Exception {
        Process reaper = new ProcessBuilder("cat").start();
        SupervisorContext context = new SupervisorContext(
                loop,
                returningZero(ProcessHost.class),
                returningZero(HealthProbes.class),
                () -> null,
                () -> true,
                () -> true,
                () -> Lease.NOT_REQUIRED,
                returningZero(ChildEndpoints.class),
                new KillLog(loop, InstantSource.system(), List.of(), warnings -> {}),
                () -> {},
                () -> {});
        new Cleanup(Application.of("db", List.of("cat")), context, reaper, () -> 0, 0, () -> completions++).run();
        loop.advanceMillis(60_000);
        reaper.destroyForcibly().waitFor();
        assertEquals(0, completions);

        loop.advanceMillis(1000);
        assertEquals(1, completions);
    }

    private static <T> T returningZero(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> 0));
    }
}
