package carousel.embedded.internal;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** One timeout that several steps share. It runs from its creation. */
public final class Deadline {
    private final long startNanos = System.nanoTime();
    private final long timeoutNanos;

    public Deadline(Duration timeout) {
        timeoutNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
    }

    public Duration timeout() {
        return Duration.ofNanos(timeoutNanos);
    }

    /** Returns the time that is left, which is never negative. */
    public Duration remaining() {
        return Duration.ofNanos(Math.max(0, timeoutNanos - (System.nanoTime() - startNanos)));
    }

    public boolean hasPassed() {
        return remaining().isZero();
    }
}
