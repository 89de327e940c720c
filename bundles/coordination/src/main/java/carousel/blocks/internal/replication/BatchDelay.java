package carousel.blocks.internal.replication;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the commands of concurrent clients in one batch, as the commit delay of a database does. Clients that get their
 * results together submit their next commands within microseconds of each other. Sending the first one at once would
 * split the batch, and each part would need its own datagrams and syncs. A single client never waits. Thread-safe.
 */
public final class BatchDelay {
    /** The wait ends if no command has arrived for this long. */
    private static final long PAUSE_NANOS = 200_000;

    private static final long MAX_NANOS = 1_000_000;

    /** Clients that have submitted nothing this long after the last commit are no longer expected. */
    static final long EXPIRY_NANOS = 2_000_000;

    private final LongSupplier clockNanos;

    /** The committed commands whose clients have not submitted another one. */
    private final AtomicInteger expected = new AtomicInteger();

    private volatile long lastCommitNanos;

    /** Whether a command has arrived that others are expected to follow. */
    private volatile boolean hasSubmission;

    private volatile @Nullable Thread waiting;

    public BatchDelay(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    public void committed() {
        long nowNanos = clockNanos.getAsLong();
        if (nowNanos - lastCommitNanos > EXPIRY_NANOS) {
            expected.set(0);
        }
        lastCommitNanos = nowNanos;
        expected.incrementAndGet();
    }

    /**
     * Counts a command. Call this after queueing it and before waking the thread that sends it.
     *
     * @param isUrgent whether the command must not wait for others
     * @return whether further commands are expected, so that {@link #await} waits
     */
    public boolean submitted(boolean isUrgent) {
        if (isUrgent || clockNanos.getAsLong() - lastCommitNanos > EXPIRY_NANOS) {
            expected.set(0);
        }
        boolean expectsMore = expected.get() > 0 && expected.decrementAndGet() > 0;
        hasSubmission = expectsMore;
        if (!expectsMore) {
            LockSupport.unpark(waiting);
        }
        return expectsMore;
    }

    /** Waits for the expected commands if the first of them has arrived. Only one thread at a time may call this. */
    public void await() {
        if (!hasSubmission) {
            return;
        }
        waiting = Thread.currentThread();
        long startNanos = clockNanos.getAsLong();
        long endNanos = startNanos;
        for (long nowNanos = startNanos; expected.get() > 0; nowNanos = clockNanos.getAsLong()) {
            if (hasSubmission && nowNanos - startNanos < MAX_NANOS) {
                hasSubmission = false;
                endNanos = nowNanos + PAUSE_NANOS;
            }
            if (endNanos - nowNanos <= 0) {
                break;
            }
            LockSupport.parkNanos(endNanos - nowNanos);
        }
        waiting = null;
        hasSubmission = false;
        expected.set(0);
    }
}
