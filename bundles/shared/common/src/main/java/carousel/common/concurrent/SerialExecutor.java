package carousel.common.concurrent;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks on another executor, in order and one at a time. It holds no thread while it is idle. Thread-safe.
 *
 * <p>The queue is unbounded, so each user must limit its own tasks. If the other executor rejects the work, which it
 * does after its shutdown, the queued tasks are discarded.
 */
public final class SerialExecutor implements Executor {
    /** After this many tasks, the thread is given back, so that a busy queue does not starve a small executor. */
    private static final int TASKS_PER_TURN = 64;

    private final Executor target;
    private final Consumer<Throwable> onFailure;

    // Guarded by this.
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean isScheduled;

    /**
     * Creates an empty queue.
     *
     * @param target runs the tasks; it may have any number of threads
     * @param onFailure receives anything that a task throws, and must not throw itself. Later tasks still run
     */
    public SerialExecutor(Executor target, Consumer<Throwable> onFailure) {
        this.target = target;
        this.onFailure = onFailure;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            tasks.add(task);
            if (isScheduled) {
                return;
            }
            isScheduled = true;
        }
        scheduleTurn();
    }

    private void scheduleTurn() {
        try {
            target.execute(this::runTurn);
        } catch (RejectedExecutionException e) {
            discardTasks();
        } catch (OutOfMemoryError e) {
            synchronized (this) {
                isScheduled = false; // The next task schedules the waiting ones too.
            }
            throw e;
        }
    }

    private synchronized void discardTasks() {
        tasks.clear();
        isScheduled = false;
    }

    private void runTurn() {
        for (int i = 0; i < TASKS_PER_TURN; i++) {
            Runnable task = next();
            if (task == null) {
                return;
            }
            try {
                task.run();
            } catch (Throwable failure) {
                onFailure.accept(failure);
            }
        }
        scheduleTurn();
    }

    private synchronized @Nullable Runnable next() {
        Runnable task = tasks.poll();
        isScheduled = task != null;
        return task;
    }
}
