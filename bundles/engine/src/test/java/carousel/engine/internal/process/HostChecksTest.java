package carousel.engine.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.diagnosis.Problem;
import carousel.itest.doubles.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the checks in simulated time. The wall clock begins at a multiple of their period. */
class HostChecksTest {
    private static final List<Problem> FAULT =
            List.of(new Problem(Problem.Severity.WARNING, "restart_needed", "java", "The JDK is gone.", "Restart."));

    private final ManualLoop thread = new ManualLoop();
    private final List<Long> checkMillis = new ArrayList<>();
    private final List<Long> blockedMillis = new ArrayList<>();
    private List<Problem> problems = List.of();
    private long durationMillis;
    private long clockStepMillis;
    private boolean fails;
    private final HostChecks checks = new HostChecks(
            this::check,
            (task, delayNanos) -> thread.newTimer(task).start(delayNanos),
            thread::nanoTime,
            () -> nowMillis() + clockStepMillis);

    HostChecksTest() {
        checks.start();
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(thread.nanoTime());
    }

    private List<Problem> check() {
        checkMillis.add(nowMillis());
        thread.sleepMillis(durationMillis);
        if (fails) {
            throw new IllegalStateException("The check fails.");
        }
        return problems;
    }

    private List<Problem> resultOf(CompletableFuture<List<Problem>> query) {
        thread.advanceMillis(0);
        assertTrue(query.isDone());
        return query.join();
    }

    /** Returns a loop that has run its first probe. It runs later probes only when the test lets it. */
    private ManualLoop watchedLoop() {
        ManualLoop loop = new ManualLoop();
        checks.watch(
                loop, new BlockedLoopReport(loop, _ -> Optional.empty(), (_, _) -> blockedMillis.add(nowMillis())));
        loop.run();
        return loop;
    }

    @Test
    void sampleReusesAResultForLessThan250Milliseconds() {
        assertEquals(List.of(), resultOf(checks.sample()));
        problems = FAULT;
        thread.advanceMillis(249);
        assertEquals(List.of(), resultOf(checks.sample()));
        thread.advanceMillis(1);
        assertEquals(FAULT, resultOf(checks.sample()));
    }

    @Test
    void ageOfAResultIncludesTheDurationOfItsCheck() {
        durationMillis = 250;
        assertEquals(List.of(), resultOf(checks.sample()));
        problems = FAULT;
        assertEquals(FAULT, resultOf(checks.sample()));
    }

    @Test
    void queryForOffersAlwaysChecks() {
        assertEquals(List.of(), resultOf(checks.checkNow()));
        problems = FAULT;
        assertEquals(FAULT, resultOf(checks.checkNow()));
    }

    @Test
    void queryHasNoResultWhileTheThreadHangs() {
        resultOf(checks.sample());
        thread.sleepMillis(250);
        CompletableFuture<List<Problem>> sample = checks.sample();
        thread.sleepMillis(5000);
        assertFalse(sample.isDone());
        problems = FAULT;
        assertEquals(FAULT, resultOf(sample));
    }

    @Test
    void periodicSampleSharesThePeriodicCheck() {
        for (int i = 0; i < 3; i++) {
            thread.advanceMillis(10_000);
            assertTrue(checks.sample().isDone());
        }
        assertEquals(List.of(10_000L, 20_000L, 30_000L), checkMillis);
    }

    @Test
    void sampleJustBeforeThePeriodicCheckDoesNotReplaceIt() {
        thread.advanceMillis(19_800);
        resultOf(checks.sample());
        thread.advanceMillis(10_200);
        assertEquals(List.of(10_000L, 19_800L, 20_000L, 30_000L), checkMillis);
    }

    @Test
    void stepOfTheWallClockDelaysNoCheck() {
        clockStepMillis = 3_600_000;
        thread.advanceMillis(15_000);
        clockStepMillis = 4000;
        thread.advanceMillis(21_000);
        assertEquals(List.of(10_000L, 20_000L, 26_000L, 36_000L), checkMillis);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2000})
    void reportsABlockedLoopOnceAndThreeSecondsAfterItsProbe(long checkDurationMillis) {
        durationMillis = checkDurationMillis;
        watchedLoop();
        thread.advanceMillis(60_000);
        assertEquals(List.of(13_000L), blockedMillis);
    }

    @Test
    void reportsABlockedLoopAlthoughTheResultIsReused() {
        watchedLoop();
        clockStepMillis = 5000;
        thread.advanceMillis(9900);
        resultOf(checks.sample());
        thread.advanceMillis(3100);
        assertEquals(List.of(9900L), checkMillis);
        assertEquals(List.of(13_000L), blockedMillis);
    }

    @Test
    void failedCheckStopsNeitherTheProbesNorTheNextCheck() {
        watchedLoop();
        fails = true;
        assertThrows(IllegalStateException.class, () -> thread.advanceMillis(10_000));
        fails = false;
        thread.advanceMillis(10_000);
        assertEquals(List.of(10_000L, 20_000L), checkMillis);
        assertEquals(List.of(13_000L), blockedMillis);
    }

    @Test
    void loopThatRunsItsProbeInTimeIsNotReported() {
        ManualLoop loop = watchedLoop();
        thread.advanceMillis(12_999);
        loop.run();
        thread.advanceMillis(7000);
        assertEquals(List.of(), blockedMillis);
    }
}
