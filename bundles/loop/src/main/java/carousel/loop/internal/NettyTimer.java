package carousel.loop.internal;

import carousel.api.loop.LoopTimer;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A timer that is cheap to restart. The token timer is restarted at every hop of the token, thousands of times per
 * second, and almost never fires. Postponing the deadline therefore only stores a number, and cancelling only clears a
 * flag. The task stays in Netty's queue, runs at the old time, and reschedules itself if the deadline has moved.
 */
final class NettyTimer implements LoopTimer, Runnable {
    /** Longer delays are capped at this value, so that adding them to the clock cannot overflow. */
    private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 4;

    /** A cancelled timer with a longer delay leaves the queue, where it would keep a stopped bundle's classes alive. */
    private static final long LONG_DELAY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NodeEventLoop loop;
    private final Runnable task;

    private boolean running;
    private long deadlineNanos;
    private @Nullable ScheduledFuture<?> queued;
    private long queuedNanos;
    private boolean isQueuedForLong;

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
        } else if (deadlineNanos - queuedNanos < 0) {
            pending.cancel(false);
            queue(now);
        }
    }

    @Override
    public void cancel() {
        checkThread();
        running = false;
        ScheduledFuture<?> pending = queued;
        if (pending != null && isQueuedForLong) {
            pending.cancel(false);
            queued = null;
        }
    }

    @Override
    public boolean isRunning() {
        return running;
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
