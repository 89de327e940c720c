package carousel.blocks.internal.replication;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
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

    /** The committed commands whose clients have not submitted another one. */
    private final AtomicInteger expected = new AtomicInteger();

    private volatile boolean hasSubmission;
    private volatile @Nullable Thread waiting;

    public void committed() {
        expected.incrementAndGet();
    }

    /** Call this after queueing a command and before waking the thread that sends it. */
    public void submitted() {
        hasSubmission = true;
        if (expected.get() > 0 && expected.decrementAndGet() <= 0) {
            LockSupport.unpark(waiting);
        }
    }

    /** Waits for the expected commands if the first of them has arrived. Only one thread at a time may call this. */
    public void await() {
        if (!hasSubmission) {
            return;
        }
        waiting = Thread.currentThread();
        long startNanos = System.nanoTime();
        long endNanos = startNanos;
        for (long nowNanos = startNanos; expected.get() > 0; nowNanos = System.nanoTime()) {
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
