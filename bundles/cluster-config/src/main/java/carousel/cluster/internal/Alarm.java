package carousel.cluster.internal;

import carousel.api.process.ThreadPools;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a task on its own thread at the earliest of the requested times. Thread-safe. */
final class Alarm implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("CFG");

    private final String name;
    private final Runnable task;
    private final ScheduledThreadPoolExecutor thread;
    private @Nullable ScheduledFuture<?> next;

    Alarm(String name, Runnable task) {
        this.name = name;
        this.task = task;
        thread = ThreadPools.timer(name);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Makes sure that a run begins within this time, or as soon as the current run has ended. */
    synchronized void within(long delayMillis) {
        if (isClosed() || (next != null && next.getDelay(TimeUnit.MILLISECONDS) <= delayMillis)) {
            return;
        }
        if (next != null) {
            next.cancel(false);
        }
        next = thread.schedule(this::run, delayMillis, TimeUnit.MILLISECONDS);
    }

    private void run() {
        synchronized (this) {
            next = null;
        }
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("The task {} failed", name, e);
        }
    }

    boolean isClosed() {
        return thread.isShutdown();
    }

    @Override
    public synchronized void close() {
        thread.shutdownNow();
    }
}
