package carousel.service.sam.internal.application;

import carousel.api.loop.EventLoop;
import java.util.concurrent.TimeUnit;

/**
 * A clock that leaves out the pauses of the supervisor, in which it has observed nothing. Read it at least once per
 * second while its time matters, or announce a longer interval. Use only on the supervisor's event loop.
 */
public final class RunningTime {
    private static final long USUAL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A reading that is later than expected by more than this follows a pause, of which only this much counts. */
    private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final EventLoop loop;
    private long intervalNanos = USUAL_INTERVAL_NANOS;
    private long readNanos;
    private long elapsedNanos;

    public RunningTime(EventLoop loop) {
        this.loop = loop;
        readNanos = loop.nanoTime();
    }

    /** Announces the longest time between two readings, from the latest reading until the next call. */
    public void setInterval(long nanos) {
        intervalNanos = Math.max(USUAL_INTERVAL_NANOS, nanos);
    }

    /** Returns the time since the creation of this clock. */
    public long millis() {
        long nowNanos = loop.nanoTime();
        elapsedNanos += Math.min(intervalNanos + MAX_DELAY_NANOS, nowNanos - readNanos);
        readNanos = nowNanos;
        return TimeUnit.NANOSECONDS.toMillis(elapsedNanos);
    }
}
