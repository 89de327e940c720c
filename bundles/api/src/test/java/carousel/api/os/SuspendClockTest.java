package carousel.api.os;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SuspendClockTest {
    private long wallMillis = 1_000_000;
    private long uptimeMillis = 500;
    private boolean hasUptime = true;
    private int reads;
    private final SuspendClock clock = new SuspendClock(() -> TimeUnit.MILLISECONDS.toNanos(wallMillis), () -> {
        reads++;
        return hasUptime ? OptionalLong.of(TimeUnit.MILLISECONDS.toNanos(uptimeMillis)) : OptionalLong.empty();
    });

    private long afterJumps(long ofWallMillis, long ofUptimeMillis) {
        wallMillis += ofWallMillis;
        uptimeMillis += ofUptimeMillis;
        return TimeUnit.NANOSECONDS.toMillis(clock.suspendedNanos());
    }

    @Test
    void addsUpSuspendsAndReadsTheFileOnceForEach() {
        assertEquals(0, afterJumps(1, 0));
        assertEquals(8000, afterJumps(8000, 8000));
        assertEquals(8000, afterJumps(0, 0));
        assertEquals(8500, afterJumps(500, 500));
        assertEquals(3, reads);
    }

    @Test
    void ignoresStepsOfTheWallClockAndTheRoundingOfTheUptime() {
        assertEquals(0, afterJumps(60_000, 9));
        assertEquals(0, afterJumps(-120_000, -9));
    }

    @Test
    void countsASuspendAfterWhichTheWallClockWasSetBack() {
        assertEquals(8000, afterJumps(-3000, 8000));
    }

    @Test
    void takesAForwardStepForASuspendWithoutTheFile() {
        hasUptime = false;
        assertEquals(0, afterJumps(-3000, 0));
        assertEquals(3000, afterJumps(3000, 0));
    }
}
