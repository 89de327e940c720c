package carousel.loop.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Checks whether the loop still runs tasks by submitting a probe task. Used by threads that wait for the loop. */
final class Pulse {
    /** Much longer than any iteration of a healthy loop. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final Executor loop;
    private final LongSupplier ownNanos;
    private boolean asked;
    private long askedNanos;
    private volatile boolean answered;

    /**
     * @param loop runs tasks, or throws {@link RejectedExecutionException} once it has stopped
     * @param ownNanos a clock that pauses while the process waits for a CPU, so that CPU starvation is not taken for a
     *     stuck loop
     */
    Pulse(Executor loop, LongSupplier ownNanos) {
        this.loop = loop;
        this.ownNanos = ownNanos;
    }

    /** Returns whether the last probe has run or is still within its timeout. Call this about once per second. */
    synchronized boolean isThere() {
        if (asked && !answered) {
            return ownNanos.getAsLong() - askedNanos < PATIENCE_NANOS;
        }
        asked = true;
        answered = false;
        askedNanos = ownNanos.getAsLong();
        try {
            loop.execute(() -> answered = true);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }
}
