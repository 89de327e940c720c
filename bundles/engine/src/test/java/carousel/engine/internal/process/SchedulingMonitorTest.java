package carousel.engine.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.service.SchedulingMiss;
import carousel.itest.doubles.ManualLoop;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SchedulingMonitorTest {
    private final ManualLoop loop = new ManualLoop();
    private final SchedulingMonitor watch = new SchedulingMonitor(loop, () -> 3000);

    @BeforeEach
    void start() {
        watch.start();
    }

    @Test
    void warnsAboutLongPause() {
        assertEquals(
                "Corosync main process was not scheduled (@1795725838061) for 3988.9138 ms (threshold is 2400.0000 ms)."
                        + " Consider token timeout increase.",
                watch.warning(3_988_913_800L, 1_795_725_838_061L));
    }

    @Test
    void ignoresNormalInterval() {
        assertNull(watch.warning(1_000_000_000L, 0));
        assertNull(watch.warning(2_400_000_000L, 0));
    }

    /** Runs heartbeats for a minute, each 1 ms late as on a real host, and returns how often a timer fired in between. */
    private int ownWakeUpsAmongHeartbeats() {
        int wakeUps = 0;
        for (int heartbeat = 0; heartbeat < 300; heartbeat++) {
            long dueNanos = loop.nanoTime() + HeartbeatUser.HEARTBEAT_NANOS + 1_000_000;
            while (loop.expireNext(dueNanos - loop.nanoTime())) {
                wakeUps++;
            }
            loop.advanceNanos(dueNanos - loop.nanoTime());
            watch.afterHeartbeat();
        }
        return wakeUps;
    }

    @Test
    void sharesTheHeartbeatsWakeUpsAndReportsAPauseOnce() {
        assertEquals(0, ownWakeUpsAmongHeartbeats());
        assertEquals(0, watch.misses().size());
        loop.sleepMillis(2401);
        watch.afterHeartbeat();
        assertEquals(1, watch.misses().size());
        loop.advanceMillis(5000);
        assertEquals(1, watch.misses().size());
    }

    @Test
    void aHeartbeatDoesNotRestartAStoppedMonitor() {
        watch.stop();
        loop.sleepMillis(5000);
        watch.afterHeartbeat();
        assertEquals(0, watch.misses().size());
        assertEquals(0, loop.runningTimers());
    }

    @Test
    void keepsLastTenMissesNewestFirst() {
        for (int i = 0; i < 12; i++) {
            watch.recordMiss(i, 4_000_500_000L);
        }
        assertEquals(10, watch.misses().size());
        assertEquals(new SchedulingMiss(11, 4000.5f), watch.misses().get(0));
        assertEquals(2, watch.misses().get(9).epochMillis());
        watch.clearMisses();
        assertEquals(0, watch.misses().size());
    }
}
