package carousel.engine.internal.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import carousel.api.service.SchedulingMiss;
import carousel.itest.doubles.DirectLoop;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SchedulingMonitorTest {
    private final SchedulingMonitor watch = new SchedulingMonitor(new DirectLoop(), () -> 3000);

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
