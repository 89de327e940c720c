package carousel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LoadAwareClockTest {
    private static final class Machine implements LoadAwareClock.Gauge {
        private long wall;
        private long processor;
        private boolean busy;

        @Override
        public long nanoTime() {
            return wall;
        }

        @Override
        public long cpuNanos() {
            return processor;
        }

        @Override
        public boolean isBusy() {
            return busy;
        }
    }

    private final Machine machine = new Machine();
    private final LoadAwareClock time = new LoadAwareClock(machine);

    @Test
    void advancesWhileProcessIsIdle() {
        machine.wall = 1000;
        assertEquals(1000, time.getAsLong());
        machine.wall = 1500;
        machine.processor = 3;
        assertEquals(1500, time.getAsLong());
    }

    @Test
    void advancesByCpuTimeWhileStarved() {
        machine.busy = true;
        machine.wall = 1000;
        machine.processor = 20;
        assertEquals(20, time.getAsLong());
        machine.wall = 2000;
        machine.processor = 50;
        assertEquals(50, time.getAsLong());
        machine.busy = false;
        machine.wall = 2100;
        assertEquals(150, time.getAsLong());
    }

    @Test
    void neverRunsFasterThanWallClock() {
        machine.busy = true;
        machine.wall = 1000;
        machine.processor = 8000;
        assertEquals(1000, time.getAsLong());
    }

    @Test
    void countsRunnableAndDiskWaitThreadsExceptCompilers() {
        assertTrue(LoadAwareClock.hasWork("7314 (FelixStartLevel) R 1 7290"));
        assertTrue(LoadAwareClock.hasWork("7335 (a) S (b) D 1 7290"));
        assertFalse(LoadAwareClock.hasWork("7309 (carousel-log) S 1 7290"));
        assertFalse(LoadAwareClock.hasWork("7304 (C1 CompilerThre) R 1 7290"));
        assertFalse(LoadAwareClock.hasWork("7303 (C2 CompilerThre) R 1 7290"));
    }

    /** A spinning thread must not prevent a timeout. The test finishes only if the clock advances. */
    @Test
    @Timeout(60)
    void advancesWhileThreadSpins() throws Exception {
        LoadAwareClock own = LoadAwareClock.ofThisProcess();
        AtomicBoolean over = new AtomicBoolean();
        Thread busy = new Thread(() -> {
            while (!over.get()) {
                Thread.onSpinWait();
            }
        });
        busy.start();
        long begin = own.getAsLong();
        while (own.getAsLong() - begin < TimeUnit.MILLISECONDS.toNanos(50)) {
            busy.join(10);
        }
        over.set(true);
        busy.join();
    }
}
