package carousel.loop.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Checks whether the event loop still runs tasks, by submitting a probe task. Used by threads that wait for the event
 * loop.
 */
final class LoopLivenessProbe {
    /** How long a probe may wait before the event loop counts as stuck; far longer than any normal iteration. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final Executor loop;
    private final LongSupplier loadAwareNanos;
    private boolean probeSubmitted;
    private long submittedNanos;
    private volatile boolean probeRan;

    /**
     * @param loop runs tasks, or throws {@link RejectedExecutionException} once it has stopped
     * @param loadAwareNanos a clock that pauses while the process waits for a CPU, so that CPU starvation is not taken for a
     *     stuck loop
     */
    LoopLivenessProbe(Executor loop, LongSupplier loadAwareNanos) {
        this.loop = loop;
        this.loadAwareNanos = loadAwareNanos;
    }

    /** Returns whether the last probe has run or is still within its timeout. Call this about once per second. */
    synchronized boolean isResponsive() {
        if (probeSubmitted && !probeRan) {
            return loadAwareNanos.getAsLong() - submittedNanos < TIMEOUT_NANOS;
        }
        probeSubmitted = true;
        probeRan = false;
        submittedNanos = loadAwareNanos.getAsLong();
        try {
            loop.execute(() -> probeRan = true);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }
}
