package carousel.service.sam.internal.application;

import carousel.api.loop.EventLoop;
import java.util.concurrent.TimeUnit;

/** Lets the supervisor's periodic tasks share one wake-up per second. */
public final class Ticks {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private Ticks() {}

    /** Returns the time until the next whole second on the clock of the event loop, which is at most one second. */
    public static long nanosUntilNext(EventLoop loop) {
        return PERIOD_NANOS - Math.floorMod(loop.nanoTime(), PERIOD_NANOS);
    }
}
