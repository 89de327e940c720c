package carousel.service.mon.internal;

import carousel.api.internal.os.HostWatchdog;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The holds on one watchdog device. Thread-safe. The invariant is that the device is neither sent a keepalive while a
 * hold is overdue, nor disarmed while a hold exists.
 */
final class WatchdogHolds implements HostWatchdog {
    private final BooleanSupplier hasResourceFailed;
    private final BooleanSupplier isReliable;
    private final Runnable changed;
    private final List<OwnHold> holds = new CopyOnWriteArrayList<>();
    private long armedMillis;
    private boolean haveKeepalivesEnded;
    private @Nullable Runnable afterRelease;

    /**
     * Creates an empty list.
     *
     * @param isReliable whether the device works and has a keeper. Only the first hold needs that, because a later one
     *     may be the request for a reset
     * @param changed is called after each new hold and each release
     */
    WatchdogHolds(BooleanSupplier hasResourceFailed, BooleanSupplier isReliable, Runnable changed) {
        this.hasResourceFailed = hasResourceFailed;
        this.isReliable = isReliable;
        this.changed = changed;
    }

    synchronized void armed(long resetMillis) {
        armedMillis = resetMillis;
    }

    synchronized void keepalivesEnded() {
        haveKeepalivesEnded = true;
    }

    @Override
    public synchronized long resetMillis() {
        return !isResetPending() && (isHeld() || isReliable.getAsBoolean()) ? armedMillis : 0;
    }

    private synchronized boolean isResetPending() {
        return haveKeepalivesEnded || hasResourceFailed.getAsBoolean();
    }

    @Override
    public synchronized Optional<Hold> hold(BooleanSupplier isOverdue) {
        long resetMillis = resetMillis();
        if (resetMillis == 0) {
            return Optional.empty();
        }
        OwnHold hold = new OwnHold(isOverdue, resetMillis);
        holds.add(hold);
        changed.run();
        return Optional.of(hold);
    }

    boolean isHeld() {
        return !holds.isEmpty();
    }

    boolean isOverdue() {
        return holds.stream().anyMatch(hold -> hold.isOverdue.getAsBoolean());
    }

    /** Runs a task now, or else after the last release. Returns whether it has run. Call {@link #keepalivesEnded} first. */
    boolean whenReleased(Runnable task) {
        synchronized (this) {
            if (isHeld()) {
                afterRelease = task;
                return false;
            }
        }
        task.run();
        return true;
    }

    private synchronized @Nullable Runnable remove(OwnHold hold) {
        return holds.remove(hold) && holds.isEmpty() ? afterRelease : null;
    }

    private final class OwnHold implements Hold {
        private final BooleanSupplier isOverdue;
        private final long resetMillis;

        OwnHold(BooleanSupplier isOverdue, long resetMillis) {
            this.isOverdue = isOverdue;
            this.resetMillis = resetMillis;
        }

        @Override
        public long resetMillis() {
            return resetMillis;
        }

        @Override
        public boolean isResetPending() {
            return WatchdogHolds.this.isResetPending();
        }

        @Override
        public void release() {
            Runnable task = remove(this);
            if (task != null) {
                task.run();
            }
            changed.run();
        }
    }
}
