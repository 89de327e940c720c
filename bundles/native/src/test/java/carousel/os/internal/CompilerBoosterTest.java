package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CompilerBoosterTest {
    private static final int C1 = 11;
    private static final int C2 = 12;
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(CompilerBooster.BUSY_MILLIS);

    private int[] present = {C1, C2};
    private boolean c2Runnable;
    private long c2RunNanos;
    private final List<String> changes = new ArrayList<>();
    private long now = 1_000_000_000;
    private long delayMillis;

    private final CompilerBooster watch = new CompilerBooster(new CompilerBooster.Threads() {
        @Override
        public int[] compilers() {
            return present;
        }

        @Override
        public boolean isRunnable(int threadId) {
            return threadId == C2 && c2Runnable;
        }

        @Override
        public long runNanos(int threadId) {
            return c2RunNanos;
        }

        @Override
        public void setRealTime(int threadId, boolean realTime) {
            changes.add(threadId + (realTime ? " real time" : " as usual"));
        }
    });

    private void poll(int times, double shareOfC2) {
        for (int i = 0; i < times; i++) {
            now += PERIOD_NANOS;
            c2RunNanos += (long) (PERIOD_NANOS * shareOfC2);
            delayMillis = watch.poll(now);
        }
    }

    @Test
    void boostsStarvedCompilerTemporarily() {
        c2Runnable = true;
        poll(1, 0);
        assertEquals(List.of(), changes, "it may have come just now");
        poll(1, 0.05);
        assertEquals(List.of("12 real time"), changes);
        poll(3, 1);
        assertEquals(List.of("12 real time", "12 as usual"), changes);
        poll(1, 0);
        assertEquals(2, changes.size(), "a whole period on its own");
        poll(1, 0);
        assertEquals(List.of("12 real time", "12 as usual", "12 real time"), changes);
    }

    @Test
    void doesNotBoostCompilerThatGetsCpu() {
        c2Runnable = true;
        poll(50, 0.3);
        c2Runnable = false;
        poll(50, 0);
        assertEquals(List.of(), changes);
    }

    @Test
    void pollsIdleCompilersLessOften() {
        poll(1, 0);
        assertEquals(CompilerBooster.IDLE_MILLIS, delayMillis);
        c2Runnable = true;
        poll(1, 0.5);
        assertEquals(CompilerBooster.BUSY_MILLIS, delayMillis);
        poll(1, 0);
        assertEquals(CompilerBooster.BUSY_MILLIS, delayMillis, "it is being helped");
        c2Runnable = false;
        poll(4, 0);
        assertEquals(CompilerBooster.IDLE_MILLIS, delayMillis);
    }

    @Test
    void tracksStartedAndStoppedCompilers() {
        present = new int[] {C1};
        c2Runnable = true;
        poll(25, 0);
        present = new int[] {C1, C2};
        poll(2, 0);
        assertEquals(List.of("12 real time"), changes);
        watch.endBoosts();
        assertEquals(List.of("12 real time", "12 as usual"), changes);
    }
}
