package carousel.loop.internal;

import carousel.api.loop.LoopTimer;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A timer that is cheap to restart. Under load, the token timer is restarted thousands of times per second, and almost
 * never fires. Postponing the deadline of such a busy timer only stores a number, and cancelling only clears a flag. The
 * task stays in Netty's queue, runs at the old time, and reschedules itself if the deadline has moved. A timer that
 * changes rarely leaves the queue instead, so that it does not wake an idle node.
 */
final class NettyTimer implements LoopTimer, Runnable {
    /** Longer delays are capped at this value, so that adding them to the clock cannot overflow. */
    private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 4;

    /** A cancelled timer with a longer delay leaves the queue, where it would keep a stopped bundle's classes alive. */
    private static final long LONG_DELAY_NANOS = TimeUnit.SECONDS.toNanos(30);

    // A timer is busy after this many removals from the queue, until it has not been changed for this time.
    private static final int MAX_REMOVALS = 4;
    private static final long CALM_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final NodeEventLoop loop;
    private final Runnable task;

    private boolean running;
    private long deadlineNanos;
    private @Nullable ScheduledFuture<?> queued;
    private long queuedNanos;
    private boolean isQueuedForLong;
    private long changedNanos;
    private int removals;

    NettyTimer(NodeEventLoop loop, Runnable task) {
        this.loop = loop;
        this.task = task;
    }

    @Override
    public void start(long delayNanos) {
        checkThread();
        if (delayNanos < 0) {
            throw new IllegalArgumentException("The delay is " + delayNanos + " ns, expected 0 or more.");
        }
        long now = loop.nanoTime();
        deadlineNanos = now + Math.min(delayNanos, MAX_DELAY_NANOS);
        running = true;
        ScheduledFuture<?> pending = queued;
        if (pending == null) {
            queue(now);
        } else if (deadlineNanos - queuedNanos < 0 || mayRemove(now)) {
            pending.cancel(false);
            queue(now);
        }
    }

    @Override
    public void cancel() {
        checkThread();
        running = false;
        ScheduledFuture<?> pending = queued;
        if (pending != null && (isQueuedForLong || mayRemove(loop.nanoTime()))) {
            pending.cancel(false);
            queued = null;
        }
    }

    private boolean mayRemove(long now) {
        if (now - changedNanos >= CALM_NANOS) {
            removals = 0;
        }
        changedNanos = now;
        if (removals == MAX_REMOVALS) {
            return false;
        }
        removals++;
        return true;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Returns whether the event loop will wake up for this timer. */
    boolean isQueued() {
        return queued != null;
    }

    /** Runs when the scheduled task is due, which may be before the current deadline. */
    @Override
    public void run() {
        queued = null;
        if (!running) {
            return;
        }
        long now = loop.nanoTime();
        if (deadlineNanos - now > 0) {
            try {
                queue(now);
            } catch (OutOfMemoryError e) {
                NodeEventLoop.report(e);
            }
            return;
        }
        running = false;
        NodeEventLoop.runLogged(task);
    }

    private void queue(long now) {
        queuedNanos = deadlineNanos;
        isQueuedForLong = deadlineNanos - now > LONG_DELAY_NANOS;
        queued = loop.netty().schedule(this, deadlineNanos - now, TimeUnit.NANOSECONDS);
    }

    private void checkThread() {
        if (!loop.inEventLoop()) {
            throw new IllegalStateException("An event loop timer was used on thread "
                    + Thread.currentThread().getName() + "; use it only on the event loop.");
        }
    }
}
