package carousel.blocks.internal.replication;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that one of a member's own tasks did not run to its end, usually because the heap was full. The member may
 * then lack a timer or keep a lock that has no holder, so it must not continue. Thread-safe.
 */
public final class LostTasks {
    private final AtomicInteger running = new AtomicInteger();
    private volatile @Nullable Throwable cause;

    /** Records a failure without allocating memory. */
    public void add(Throwable failure) {
        if (cause == null) {
            cause = failure;
        }
    }

    /** Records a failure like {@link #add}, and returns it for the caller to throw. */
    public OutOfMemoryError rethrow(OutOfMemoryError failure) {
        add(failure);
        return failure;
    }

    /** Returns why the first task was lost, or null if none was. */
    public @Nullable Throwable cause() {
        return cause;
    }

    /** Wraps a task for a timer or a future, which would swallow its failure. */
    public Runnable guard(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                add(e);
            }
        };
    }

    /** Marks the start of work for which the member's other tasks may have to wait. */
    public void beginWork() {
        running.incrementAndGet();
    }

    public void endWork() {
        running.decrementAndGet();
    }

    /** Returns whether a thread works for the member, so that a task which has not run may be merely delayed. */
    public boolean isWorking() {
        return running.get() > 0;
    }

    /** Returns an executor whose tasks count as work. */
    public Executor tracking(Executor target) {
        return task -> target.execute(() -> {
            beginWork();
            try {
                task.run();
            } finally {
                endWork();
            }
        });
    }
}
