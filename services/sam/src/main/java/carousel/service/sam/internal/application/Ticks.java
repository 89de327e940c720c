package carousel.service.sam.internal.application;

import carousel.api.loop.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * Lets the supervisor's periodic tasks share one wake-up per second. The supervisor polls only for faults that cause no
 * event: an exit that the JDK has not reported, as at the task limit, an output file that needs rotation, a deleted
 * drop-in, a mount without an instance, and a load balancer that has stopped responding. An idle node whose singleton
 * is a command therefore wakes only to query the load balancer.
 */
public final class Ticks {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private Ticks() {}

    /** Returns the time until the next whole second on the clock of the event loop, which is at most one second. */
    public static long nanosUntilNext(EventLoop loop) {
        return nanosUntil(loop, 1);
    }

    /** Returns the time until a later whole second, counted from 1 for the next. */
    public static long nanosUntil(EventLoop loop, int tick) {
        return tick * PERIOD_NANOS - Math.floorMod(loop.nanoTime(), PERIOD_NANOS);
    }
}
