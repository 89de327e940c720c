package carousel.service.cmap.internal;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs tasks one after another in their order, on the threads of another executor. */
final class SerialExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger("CMAP");

    private final Executor threads;

    /** Guarded by this. */
    private final Queue<Runnable> queue = new ArrayDeque<>();

    private boolean running;

    SerialExecutor(Executor threads) {
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            queue.add(task);
            if (running) {
                return;
            }
            running = true;
        }
        threads.execute(this::runAll);
    }

    private void runAll() {
        for (Runnable task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (RuntimeException | LinkageError e) {
                LOG.error("A cmap listener failed", e);
            }
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable task = queue.poll();
        running = task != null;
        return task;
    }
}
