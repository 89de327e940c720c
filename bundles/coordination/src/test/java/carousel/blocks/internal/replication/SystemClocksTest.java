package carousel.blocks.internal.replication;

import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.os.SuspendClock;
import carousel.itest.doubles.HostSuspend;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks the real clocks of locks, sessions and fencing tokens. */
class SystemClocksTest {

    @Test
    void monotonicClockIncludesASuspend() throws Exception {
        long millis = HostSuspend.advanceOf(SystemEnvironment.INSTANCE::monotonicMillis, Duration.ofHours(1));

        assertTrue(millis > TimeUnit.MINUTES.toMillis(59), millis + " ms");
    }

    @Test
    void monotonicClockIsThatOfTheHost() throws Exception {
        long suspendedNanos = SuspendClock.system().suspendedNanos();
        long before = Math.floorDiv(System.nanoTime() + suspendedNanos, 1_000_000);
        long read = SystemEnvironment.INSTANCE.monotonicMillis();
        assertTrue(before <= read && read <= Math.floorDiv(System.nanoTime() + suspendedNanos, 1_000_000));
    }

    @Test
    void wallClockIsThatOfTheHost() throws Exception {
        long before = System.currentTimeMillis();
        long read = SystemEnvironment.INSTANCE.wallClockMillis();
        assertTrue(before <= read && read <= System.currentTimeMillis());
    }
}
