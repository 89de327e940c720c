package carousel.blocks.internal.callbacks;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Application code that must return before a lock passes on: the calls of {@code elected} and {@code revoked} for one
 * term, the dependent actions of one {@code lost()} future, or a {@link LockUse}. It exists from the moment the code is
 * known, which may be long before it runs. Thread-safe.
 *
 * <p>A thread that waits for such code can be the reason why it does not return. There are three cases:
 *
 * <ul>
 * <li>The thread is running the code itself. It must not wait; see {@link #isOnCurrentThread}.
 * <li>It occupies the executor that should run the code. {@link #unblock} runs the code on the waiting thread.
 * <li>It is a shutdown hook, and the code has called {@link System#exit}, which waits for the hook. {@link #unblock}
 *     gives up on that code.
 * </ul>
 */
public final class HolderCall {
    private static final Logger LOG = LoggerFactory.getLogger(HolderCall.class);

    private final String description;
    private final Callbacks callbacks;
    private final BooleanSupplier isIdle;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final AtomicBoolean hasDeadline = new AtomicBoolean();

    /** The task that waits for the application's executor. */
    private final AtomicReference<@Nullable Runnable> queued = new AtomicReference<>();

    private volatile @Nullable Thread thread;
    private volatile boolean hasTimedOutAtExit;

    /** @param description names the code in the log, as in "listener of the election x" */
    public HolderCall(String description, Callbacks callbacks) {
        this(description, callbacks, () -> false);
    }

    /** @param isIdle tests on a waiting thread whether the wait is pointless */
    HolderCall(String description, Callbacks callbacks, BooleanSupplier isIdle) {
        this.isIdle = isIdle;
        this.description = description;
        this.callbacks = callbacks;
    }

    /** Runs a part of the code on the current thread. */
    public void run(Runnable part) {
        thread = Thread.currentThread();
        try {
            part.run();
        } finally {
            thread = null;
        }
    }

    /** Runs a task on the application's executor, or on a thread of that executor that waits for this call. */
    public void submit(Runnable task) {
        queued.set(task);
        callbacks.runApplication(this::runQueued);
    }

    private void runQueued() {
        Runnable task = queued.getAndSet(null);
        if (task != null) {
            task.run();
        }
    }

    /**
     * Returns a future whose dependent actions are the code. It completes on a thread of the library.
     *
     * @param loss completes when the lock is lost, and is cancelled when it is released
     */
    public CompletableFuture<Void> relay(CompletableFuture<Void> loss) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        // The result has no dependent actions yet, so an outcome that is known already can be set on this thread.
        Executor completer = loss.isDone() ? Runnable::run : callbacks::runOwn;
        callbacks.whenDone(
                loss,
                (done, released) -> completer.execute(() -> {
                    if (released == null) {
                        run(() -> result.complete(null));
                    } else {
                        run(() -> result.cancel(false));
                    }
                    finish();
                }));
        return result;
    }

    /** Lets the release continue, usually because the code has returned. */
    public void finish() {
        finished.complete(null);
    }

    /** Returns a future that completes with {@link #finish}, on the thread that calls it. */
    CompletableFuture<Void> finished() {
        return finished;
    }

    boolean isOnCurrentThread() {
        return Thread.currentThread().equals(thread);
    }

    /**
     * Returns a future that completes when the call has finished or timed out. Only the first timeout counts. While the
     * JVM exits, a timeout ends only the wait for the call; see {@link #keepsLockUntilExit}.
     */
    CompletableFuture<Void> finishWithin(Duration timeout) {
        if (!hasDeadline.compareAndSet(false, true)) {
            return finished;
        }
        Runnable cancelTimer = callbacks.schedule(timeout, () -> {
            if (isJvmExiting() && !finished.isDone()) {
                hasTimedOutAtExit = true;
                LOG.warn(
                        "The {} has not returned within the revocation timeout of {} ms. It keeps its lock until it"
                                + " returns or the JVM has exited.",
                        description,
                        timeout.toMillis());
            } else if (finished.complete(null)) {
                LOG.warn(
                        "The {} has not returned within the revocation timeout of {} ms. The next holder can start"
                                + " although this one may still be working.",
                        description,
                        timeout.toMillis());
            }
        });
        return finished.thenRun(cancelTimer);
    }

    /**
     * Returns whether the code has outlasted its timeout while the JVM exits. Another shutdown hook may let it work for
     * any time, and the exit is certain to end it. So the lock is not released, and passes on as after a crash.
     */
    boolean keepsLockUntilExit() {
        return hasTimedOutAtExit && !finished.isDone();
    }

    /** The JVM has no direct test for this, but rejects every change of its hooks once they have started. */
    private static boolean isJvmExiting() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException exiting) {
            return true;
        }
    }

    void finishIfIdle() {
        if (isIdle.getAsBoolean()) {
            finish();
        }
    }

    /** Resolves the cases in which the call cannot return while the current thread waits for it. */
    void unblock() {
        finishIfIdle();
        Thread running = thread;
        if (running == null) {
            if (callbacks.isOnApplicationExecutor()) {
                runQueued();
            }
        } else if (!finished.isDone() && isExiting(running)) {
            finish();
        }
    }

    static boolean isExiting(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
    }
}
