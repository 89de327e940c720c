package carousel.itest.doubles;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Lets a simulated clock pass a value at which a narrow copy of it would wrap around. */
public final class ClockOrigins {
    /** Microseconds, milliseconds, hundredths and seconds, in 31 and in 32 bits: from 36 minutes to 136 years. */
    private static final long[] UNITS_NANOS = {1000, 1_000_000, 10_000_000, 1_000_000_000};

    private static final long MAX_LEAD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private ClockOrigins() {}

    /** Returns 0 for half of the seeds, and otherwise a time at most 30 seconds before such a value. */
    public static long nanos(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        long limitNanos = UNITS_NANOS[random.nextInt(UNITS_NANOS.length)] << (31 + random.nextInt(2));
        return random.nextBoolean() ? 0 : limitNanos - random.nextLong(MAX_LEAD_NANOS);
    }
}
