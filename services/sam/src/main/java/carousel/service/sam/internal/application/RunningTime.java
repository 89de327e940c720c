package carousel.service.sam.internal.application;

import carousel.api.loop.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * A clock that leaves out the pauses of the supervisor, in which it has observed nothing. Read it at least once per
 * second while its time matters. Use only on the supervisor's event loop.
 */
public final class RunningTime {
    /** A longer time between two readings is a pause, and counts only this much. */
    private static final long MAX_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    private final EventLoop loop;
    private long readNanos;
    private long elapsedNanos;

    public RunningTime(EventLoop loop) {
        this.loop = loop;
        readNanos = loop.nanoTime();
    }

    /** Returns the time since the creation of this clock. */
    public long millis() {
        long nowNanos = loop.nanoTime();
        elapsedNanos += Math.min(MAX_STEP_NANOS, nowNanos - readNanos);
        readNanos = nowNanos;
        return TimeUnit.NANOSECONDS.toMillis(elapsedNanos);
    }
}
