package carousel.blocks.internal.callbacks;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Runs tasks on another executor, in order and one at a time. Each user bounds the number of its queued tasks. */
public final class SerialExecutor implements Executor {
    /** After this many tasks, the thread is given back, so that a busy queue does not starve a small executor. */
    private static final int TASKS_PER_TURN = 64;

    private final Executor target;

    // Guarded by this.
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private boolean isScheduled;

    /** Creates an empty queue whose tasks run on {@code target}. */
    public SerialExecutor(Executor target) {
        this.target = target;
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
        target.execute(this::runTurn);
    }

    private void runTurn() {
        for (int i = 0; i < TASKS_PER_TURN; i++) {
            Runnable task = next();
            if (task == null) {
                return;
            }
            Callbacks.runLoggingFailure(task);
        }
        target.execute(this::runTurn);
    }

    private synchronized @Nullable Runnable next() {
        Runnable task = tasks.poll();
        isScheduled = task != null;
        return task;
    }
}
