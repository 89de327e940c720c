package carousel.satellite.link;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Signals when a connection has sent nothing for an interval. The timers of all connections expire on one grid, so that
 * a parent of thousands of satellites wakes up a few times per second, and sends its keepalives in batches. Use only on
 * the channel's thread.
 */
final class KeepaliveTimer {
    static final long GRID_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final EventExecutor thread;
    private final Runnable onDue;
    private long intervalNanos;

    /** The time from which the interval counts. */
    private long sentNanos;

    private @Nullable Future<?> check;

    KeepaliveTimer(EventExecutor thread, Runnable onDue) {
        this.thread = thread;
        this.onDue = onDue;
    }

    /** Starts or restarts the timer. */
    void start(long intervalMillis) {
        stop();
        intervalNanos = TimeUnit.MILLISECONDS.toNanos(intervalMillis);
        sent();
        schedule();
    }

    void stop() {
        if (check != null) {
            check.cancel(false);
        }
    }

    void sent() {
        sentNanos = thread.ticker().nanoTime();
    }

    /**
     * Signals now if half of the interval has passed. The next signal is then a little late, so that the peer's next
     * keepalive comes first again.
     */
    void advance() {
        if (thread.ticker().nanoTime() - sentNanos >= intervalNanos / 2) {
            onDue.run();
            sentNanos = thread.ticker().nanoTime() + 2 * GRID_NANOS;
        }
    }

    private long dueNanos() {
        long roundedUp = sentNanos + intervalNanos + GRID_NANOS / 2;
        return roundedUp - Math.floorMod(roundedUp, GRID_NANOS);
    }

    private void schedule() {
        check = thread.schedule(this::expired, dueNanos() - thread.ticker().nanoTime(), TimeUnit.NANOSECONDS);
    }

    private void expired() {
        boolean isDue = dueNanos() - thread.ticker().nanoTime() <= 0;
        if (isDue) {
            sent();
        }
        schedule(); // before the signal, which may close the connection and stop this timer
        if (isDue) {
            onDue.run();
        }
    }
}
