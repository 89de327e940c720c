package carousel.service.sam.internal.singleton;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.sam.Application;
import carousel.itest.doubles.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HostChecksTest {
    private static final Application DB = Application.of("db", List.of("true"));

    private final ManualLoop loop = new ManualLoop();
    private final List<CompletableFuture<String>> probes = new ArrayList<>();
    private int changes;
    private final HostChecks checks = new HostChecks(
            loop,
            application -> {
                probes.add(new CompletableFuture<>());
                return probes.get(probes.size() - 1);
            },
            () -> changes++);

    private void finish(String problem, long durationMillis) {
        loop.advanceMillis(durationMillis);
        probes.get(probes.size() - 1).complete(problem);
        loop.run();
    }

    @Test
    void repeatsOnlyWhileItFindsAProblem() {
        CompletableFuture<Void> refreshed = checks.refresh(DB, 500);
        assertFalse(refreshed.isDone());
        finish("there is no program", 1);
        assertTrue(refreshed.isDone());
        assertEquals("there is no program", checks.problem(DB));
        loop.advanceMillis(HostChecks.REPEAT_MILLIS);
        finish("", 1);
        loop.advanceMillis(3_600_000);
        assertEquals(List.of("", 2, 2), List.of(checks.problem(DB), changes, probes.size()));
    }

    @Test
    void reusesAResultForTwentyTimesItsDuration() {
        var _ = checks.refresh(DB, 500);
        finish("", 10);
        loop.advanceMillis(189);
        assertTrue(checks.refresh(DB, 500).isDone());
        loop.advanceMillis(1);
        assertFalse(checks.refresh(DB, 500).isDone());
        assertEquals(2, probes.size());
    }

    @Test
    void hangingCheckIsNotRepeatedAndLetsTheLastResultExpire() {
        assertFalse(checks.hasRecentResult(DB));
        var _ = checks.refresh(DB, 500);
        finish("", 0);
        for (long ageMillis = 500; ageMillis <= HostChecks.MAX_AGE_MILLIS; ageMillis += 500) {
            CompletableFuture<Void> refreshed = checks.refresh(DB, 500);
            loop.advanceMillis(500);
            assertTrue(refreshed.isDone());
            assertEquals(ageMillis < HostChecks.MAX_AGE_MILLIS, checks.hasRecentResult(DB));
        }
        assertEquals(2, probes.size());
    }

    @Test
    void failedCheckIsAProblemUntilTheSettingsChange() {
        var _ = checks.refresh(DB, 500);
        probes.get(0).completeExceptionally(new IllegalStateException());
        loop.run();
        assertTrue(checks.problem(DB).startsWith("its host cannot be checked"));
        checks.retain(List.of());
        loop.advanceMillis(60_000);
        assertEquals(List.of("", 1), List.of(checks.problem(DB), probes.size()));
    }
}
