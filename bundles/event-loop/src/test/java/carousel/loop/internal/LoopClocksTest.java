package carousel.loop.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.HostSuspend;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks the real clocks on which the lease of a standalone or embedded node rests. */
class LoopClocksTest {

    @Test
    void reportsASuspendOfTheHost() throws Exception {
        try (NodeEventLoop loop = NodeEventLoop.onNio()) {
            long nanos = HostSuspend.advanceOf(loop::suspendedNanos, Duration.ofHours(1));

            assertTrue(nanos > TimeUnit.MINUTES.toNanos(59), nanos + " ns");
        }
    }

    @Test
    void timeContinuesWhileTheProcessWaitsForACpu() throws Exception {
        try (NodeEventLoop loop = NodeEventLoop.onNio(null, () -> 0)) {
            long before = System.nanoTime();
            long read = loop.nanoTime();
            assertTrue(before <= read && read <= System.nanoTime());
        }
    }
}
