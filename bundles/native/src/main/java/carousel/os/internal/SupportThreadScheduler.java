package carousel.os.internal;

import carousel.api.process.DaemonThreads;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that applies the {@link SupportThreadBudget}.
 *
 * <p>A JVM can have several instances: a bundle that replaces this one starts before this one stops, and each embedded
 * node has its own. Each instance restores normal scheduling when it stops, so a new one first waits until all earlier
 * ones have stopped. They have different class loaders and find each other by the name of the thread.
 */
final class SupportThreadScheduler implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String THREAD_NAME = "carousel-compilers";
    private static final long STOP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The work of the thread. It must end when the thread is interrupted and the process uses CPU time. */
    interface Task {
        void run() throws Exception;
    }

    private final Thread thread;

    private SupportThreadScheduler(Thread thread) {
        this.thread = thread;
    }

    /** Starts a thread that runs the task as soon as all earlier instances have stopped. Logs a failure of the task. */
    static SupportThreadScheduler start(Task task) {
        List<Thread> earlier = runningInstances();
        Thread thread = DaemonThreads.create(THREAD_NAME, () -> runAfter(earlier, task));
        return new SupportThreadScheduler(DaemonThreads.startWhenPossible(thread));
    }

    /** Avoids {@link Thread#getAllStackTraces}, which would stop the event loop at a safepoint. */
    private static List<Thread> runningInstances() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] threads = new Thread[2 * root.activeCount()];
        return Arrays.stream(threads, 0, root.enumerate(threads))
                .filter(thread -> thread.getName().equals(THREAD_NAME))
                .toList();
    }

    private static void runAfter(List<Thread> earlier, Task task) {
        try {
            for (Thread thread : earlier) {
                thread.join();
            }
            task.run();
        } catch (InterruptedException e) {
            LOGGER.debug("The JIT compiler threads are no longer scheduled by this bundle, because it stops.");
        } catch (Exception e) {
            LOGGER.warn(
                    "The JIT compiler threads keep their normal priority, so a busy host can delay the node: {}",
                    e.getMessage());
        }
    }

    /** Stops the thread and waits for it. Logs a timeout. */
    @Override
    public void close() {
        thread.interrupt();
        long beginNanos = System.nanoTime();
        // An interrupt does not end a sleep on the process's CPU clock. Unlike a join, this loop advances that clock.
        while (thread.isAlive()) {
            if (System.nanoTime() - beginNanos > STOP_TIMEOUT_NANOS) {
                LOGGER.warn("The thread {} has not stopped in time. It will stop in the background.", THREAD_NAME);
                return;
            }
            Thread.onSpinWait();
        }
    }
}
