package carousel.blocks.internal.callbacks;

import carousel.common.log.Futures;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The unfinished {@link HolderCall}s of one grant, or of all grants of a member. Thread-safe. */
public final class HolderCalls {
    /** How often a waiting thread checks whether it is waiting for itself. */
    private static final long CHECK_INTERVAL_MILLIS = 100;

    // Guarded by this.
    private final Set<HolderCall> calls = new LinkedHashSet<>();

    /** Adds a call until it finishes. */
    public void add(HolderCall call) {
        synchronized (this) {
            calls.add(call);
        }
        Futures.ignore(call.finished().thenRun(() -> remove(call)));
    }

    private synchronized void remove(HolderCall call) {
        calls.remove(call);
    }

    private synchronized List<HolderCall> snapshot() {
        return List.copyOf(calls);
    }

    /** Returns a future that completes when the present calls have finished or timed out. It never fails. */
    public CompletableFuture<Void> allFinished(Duration timeout) {
        return CompletableFuture.allOf(
                snapshot().stream().map(call -> call.finishWithin(timeout)).toArray(CompletableFuture<?>[]::new));
    }

    /** Returns whether the current thread is inside one of the calls, and so must not wait for them. */
    public boolean isOnCurrentThread() {
        return snapshot().stream().anyMatch(HolderCall::isOnCurrentThread);
    }

    /** Stops waiting for the calls that the current thread is inside of, and for idle holders. */
    public void finishOnCurrentThread() {
        snapshot().stream().filter(HolderCall::isOnCurrentThread).forEach(HolderCall::finish);
        snapshot().forEach(HolderCall::finishIfIdle);
    }

    /** Returns whether a call has outlasted its timeout while the JVM exits. A wait for it would block the exit. */
    public boolean keepLockUntilExit() {
        return snapshot().stream().anyMatch(HolderCall::keepsLockUntilExit);
    }

    /**
     * Blocks until a future that depends on these calls has completed, or until {@link #keepLockUntilExit} is true. The
     * future must not fail.
     */
    public void await(CompletableFuture<?> goal) throws InterruptedException {
        while (!keepLockUntilExit()) {
            try {
                goal.get(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException e) {
                snapshot().forEach(HolderCall::unblock);
            } catch (ExecutionException e) {
                throw new AssertionError("A release cannot fail.", e);
            }
        }
    }

    /** Blocks like {@link #await}, also after an interrupt, and keeps the thread's interrupt status. */
    public void awaitUninterruptibly(CompletableFuture<?> goal) {
        boolean wasInterrupted = false;
        while (!goal.isDone() && !keepLockUntilExit()) {
            try {
                await(goal);
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
