package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/** Runs the budget against a fake compiler thread, in simulated time. */
class SupportThreadBudgetTest {
    private static final long STEP_NANOS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final long MILLI_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RUN_NANOS = 10 * SECOND_NANOS;

    /** A process with one compiler thread. It interrupts the budget after {@link #RUN_NANOS}. */
    private static final class FakeThreads implements SupportThreadBudget.Threads {
        LongPredicate hasWork = nanos -> false;
        boolean runsInRealTime = true;
        boolean runsNormally = true;
        double loopShare;

        boolean isRealTime;
        long nowNanos;
        long processCpuNanos;
        long untakenCpuNanos;
        int wakeUps;

        long realTimeCpuNanos;
        long normalCpuNanos;
        long lastNormalNanos;
        long burstNanos;
        long longestBurstNanos;
        long waitNanos;
        long longestWaitNanos;

        private void step() throws InterruptedException {
            if (nowNanos >= RUN_NANOS) {
                throw new InterruptedException();
            }
            boolean isRunning = isAnyRunnable() && (isRealTime ? runsInRealTime : runsNormally);
            long usedNanos = isRunning ? STEP_NANOS : 0;
            waitNanos = isAnyRunnable() && !isRunning ? waitNanos + STEP_NANOS : 0;
            burstNanos = isRunning && isRealTime ? burstNanos + STEP_NANOS : 0;
            longestWaitNanos = Math.max(longestWaitNanos, waitNanos);
            longestBurstNanos = Math.max(longestBurstNanos, burstNanos);
            nowNanos += STEP_NANOS;
            untakenCpuNanos += usedNanos;
            processCpuNanos += usedNanos + (long) (loopShare * STEP_NANOS);
            if (isRealTime) {
                realTimeCpuNanos += usedNanos;
            } else {
                normalCpuNanos += usedNanos;
                lastNormalNanos = nowNanos;
            }
        }

        @Override
        public void scan() {
            untakenCpuNanos = 0;
        }

        @Override
        public long takeCpuNanos() {
            long nanos = untakenCpuNanos;
            untakenCpuNanos = 0;
            return nanos;
        }

        @Override
        public boolean isAnyRunnable() {
            return hasWork.test(nowNanos);
        }

        @Override
        public void setRealTime(boolean realTime) {
            isRealTime = realTime;
        }

        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public void sleep(long nanos) throws InterruptedException {
            long endNanos = nowNanos + nanos;
            while (nowNanos < endNanos) {
                step();
            }
            wakeUps++;
        }

        @Override
        public void awaitProcessCpu(long nanos) throws InterruptedException {
            long endNanos = processCpuNanos + nanos;
            while (processCpuNanos < endNanos) {
                step();
            }
            wakeUps++;
        }
    }

    private final FakeThreads threads = new FakeThreads();

    private void run() {
        assertThrows(InterruptedException.class, new SupportThreadBudget(threads)::run);
        assertFalse(threads.isRealTime, "normal scheduling is restored at the end");
    }

    @Test
    void idleNodeStaysInRealTimeAndRarelyWakesUp() {
        threads.loopShare = 0.005;
        run();
        assertEquals(0, threads.lastNormalNanos);
        assertTrue(threads.wakeUps <= 10, threads.wakeUps + " wake-ups");
    }

    @Test
    void shortCompilationsRunInRealTime() {
        threads.loopShare = 0.01;
        threads.hasWork = nanos -> nanos % SECOND_NANOS < MILLI_NANOS;
        run();
        assertEquals(10 * MILLI_NANOS, threads.realTimeCpuNanos);
        assertEquals(0, threads.normalCpuNanos);
    }

    @Test
    void longCompilationLeavesTheCpuToNormalThreads() {
        threads.hasWork = nanos -> nanos >= SECOND_NANOS;
        run();
        assertTrue(threads.longestBurstNanos <= 6 * MILLI_NANOS, threads.longestBurstNanos + " ns");
        assertTrue(threads.realTimeCpuNanos < 0.05 * RUN_NANOS, threads.realTimeCpuNanos + " ns");
    }

    @Test
    void preemptedCompilerRunsInEveryPeriod() {
        threads.hasWork = nanos -> true;
        threads.runsNormally = false;
        run();
        assertTrue(threads.longestWaitNanos < SupportThreadBudget.PERIOD_NANOS, threads.longestWaitNanos + " ns");
        assertTrue(threads.realTimeCpuNanos < 0.05 * RUN_NANOS, threads.realTimeCpuNanos + " ns");
    }

    @Test
    void returnsToRealTimeAfterTheWarmUp() {
        threads.loopShare = 1;
        threads.hasWork = nanos -> nanos < 3 * SECOND_NANOS;
        run();
        assertEquals(3, threads.lastNormalNanos / SECOND_NANOS);
    }

    @Test
    void compilerThatRealTimeThreadsStarveGetsNormalScheduling() {
        threads.loopShare = 1;
        threads.hasWork = nanos -> true;
        threads.runsInRealTime = false;
        run();
        assertTrue(threads.longestWaitNanos < 200 * MILLI_NANOS, threads.longestWaitNanos + " ns");
        assertTrue(threads.normalCpuNanos > 0.9 * RUN_NANOS, threads.normalCpuNanos + " ns");
    }
}
