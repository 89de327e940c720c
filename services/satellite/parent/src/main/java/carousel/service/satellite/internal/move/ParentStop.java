package carousel.service.satellite.internal.move;

import carousel.api.loop.EventLoop;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Delays a clean stop of the node while its satellites move. The launcher polls it before it stops any bundle. */
public final class ParentStop implements LongSupplier {
    /** Like systemd's default for a stop. A satellite that has not moved by then fails over. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(90);

    private final EventLoop loop;
    private final BooleanSupplier step;
    private volatile boolean isOver;
    private volatile boolean isStepPending;

    // Guarded by this.
    private boolean hasBegun;
    private long deadlineNanos;

    /** @param step advances the moves on the event loop, and returns whether they are over */
    public ParentStop(EventLoop loop, BooleanSupplier step) {
        this.loop = loop;
        this.step = step;
    }

    /** Returns the milliseconds that the moves may still take, or 0 if they are over. Does not block. */
    @Override
    public synchronized long getAsLong() {
        if (!hasBegun) {
            hasBegun = true;
            deadlineNanos = loop.nanoTime() + TIMEOUT_NANOS;
        }
        if (!isStepPending) {
            isStepPending = true;
            if (!loop.tryExecute(this::runStep)) {
                isOver = true;
            }
        }
        return isOver ? 0 : Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - loop.nanoTime()));
    }

    private void runStep() {
        isOver = step.getAsBoolean();
        isStepPending = false;
    }
}
