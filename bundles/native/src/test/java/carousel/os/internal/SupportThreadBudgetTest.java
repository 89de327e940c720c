package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the budget against fake threads, in simulated time. */
class SupportThreadBudgetTest {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int C1 = 11;
    private static final int C2 = 12;

    private static final class FakeThreads implements SupportThreadBudget.Threads {
        final Map<Integer, Long> cpuNanos = new HashMap<>(Map.of(C1, 9 * SECOND_NANOS, C2, 9 * SECOND_NANOS));
        final Set<Integer> runnable = new HashSet<>();
        final Set<Integer> realTime = new HashSet<>();
        long processCpuNanos = 30 * SECOND_NANOS;
        int scans;

        @Override
        public int[] supportThreads() {
            scans++;
            return cpuNanos.keySet().stream().mapToInt(Integer::intValue).toArray();
        }

        @Override
        public boolean isRunnable(int threadId) {
            return runnable.contains(threadId);
        }

        @Override
        public long cpuNanos(int threadId) {
            return cpuNanos.getOrDefault(threadId, 0L);
        }

        @Override
        public long processCpuNanos() {
            return processCpuNanos;
        }

        @Override
        public void setRealTime(int threadId, boolean enabled) {
            if (enabled) {
                realTime.add(threadId);
            } else {
                realTime.remove(threadId);
            }
        }
    }

    private final FakeThreads threads = new FakeThreads();
    private final SupportThreadBudget budget = new SupportThreadBudget(threads);
    private long nowNanos = -5 * SECOND_NANOS;

    @BeforeEach
    void start() {
        budget.start(nowNanos);
    }

    /** Simulates seconds in which one compiler thread and the event loop each use a share of a CPU. */
    private void run(int seconds, int compiler, double compilerShare, double loopShare) {
        for (int i = 0; i < seconds; i++) {
            threads.cpuNanos.merge(compiler, (long) (compilerShare * SECOND_NANOS), Long::sum);
            threads.processCpuNanos += (long) ((compilerShare + loopShare) * SECOND_NANOS);
            nowNanos += SECOND_NANOS;
            budget.poll(nowNanos);
        }
    }

    @Test
    void keepsRealTimeDuringWarmUpAndUnderLoad() {
        run(3, C2, 1, 1);
        assertEquals(Set.of(C1, C2), threads.realTime);
        run(100, C2, 0.05, 1);
        assertEquals(Set.of(C1, C2), threads.realTime);
        budget.stop();
        assertEquals(Set.of(), threads.realTime);
    }

    @Test
    void doesNotScanTheThreadsOfAQuietProcess() {
        threads.scans = 0;
        run(1000, C2, 0.01, 0.1);
        assertEquals(0, threads.scans);
        run(1, C2, 0, 1);
        assertEquals(Set.of(C1, C2), threads.realTime, "the 10 s of the quiet period are not charged again");
    }

    @Test
    void limitsEndlessCompilationToItsShare() {
        run(1000, C2, 0, 0);
        int realTimeSeconds = 0;
        for (int i = 0; i < 100; i++) {
            realTimeSeconds += threads.realTime.contains(C2) ? 1 : 0;
            run(1, C2, 1, 0);
        }
        assertTrue(realTimeSeconds >= 25 && realTimeSeconds <= 29, realTimeSeconds + " of 100 s");
    }

    @Test
    void chargesCompilerThreadsThatStartLater() {
        int added = 13;
        threads.realTime.add(added);
        run(4, added, 1, 0);
        assertEquals(Set.of(), threads.realTime);
        run(4, added, 0, 0);
        assertEquals(Set.of(C1, C2, added), threads.realTime);
    }

    @Test
    void returnsStarvedThreadsToNormalScheduling() {
        threads.runnable.add(C2);
        run(10, C2, 0.01, 1);
        run(1, C2, 0, 1);
        assertEquals(Set.of(C1, C2), threads.realTime, "the thread may have just woken up");
        run(1, C2, 0, 1);
        assertEquals(Set.of(), threads.realTime);
    }
}
