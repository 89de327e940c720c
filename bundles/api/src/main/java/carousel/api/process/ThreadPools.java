package carousel.api.process;

import carousel.api.process.WorkerPool.Limits;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Creates executors that survive a shortage of threads. If a thread cannot be started, the task stays queued. It runs
 * when another thread of the executor is free, or when the start, which is retried twice a second, succeeds.
 *
 * <p>The executors start {@linkplain DaemonThreads daemon threads} on demand, and begin their tasks in the order of
 * submission. They throw {@link RejectedExecutionException} after their shutdown. All methods are thread-safe and do
 * not block.
 */
public final class ThreadPools {
    private static final Duration DEFAULT_IDLE_TIME = Duration.ofSeconds(60);
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
    private static final int UNLIMITED = Integer.MAX_VALUE;
    private static final int MAX_SHARED_THREADS = 256;

    private static final WorkerPool SHARED = new WorkerPool(
            task -> newSharedThread("carousel-shared", task),
            new Limits(
                    Math.max(1, Runtime.getRuntime().availableProcessors() - 1),
                    MAX_SHARED_THREADS,
                    UNLIMITED,
                    Duration.ofSeconds(5)),
            StartAttempts.LATER);

    /** Hides the methods that would shut the pool down. */
    @SuppressWarnings("UnnecessaryMethodReference")
    private static final Executor SHARED_EXECUTOR = SHARED::execute;

    private ThreadPools() {}

    /** Returns an executor that runs one task at a time, and keeps its thread until it is shut down. */
    public static ExecutorService single(String name) {
        return upTo(1, name, FOREVER);
    }

    /** Returns an executor that runs all tasks concurrently. Its threads exit after an idle minute. */
    public static ExecutorService cached(String name) {
        return upTo(UNLIMITED, name, DEFAULT_IDLE_TIME);
    }

    /** Returns an executor with at most this many threads, which exit after the idle time. Its queue is unbounded. */
    public static ExecutorService upTo(int maxThreads, String name, Duration idleTime) {
        return upTo(maxThreads, DaemonThreads.named(name), idleTime);
    }

    /** Returns an executor like {@link #upTo(int, String, Duration)} whose threads come from this factory. */
    public static ExecutorService upTo(int maxThreads, ThreadFactory threads, Duration idleTime) {
        return new WorkerPool(threads, new Limits(maxThreads, maxThreads, UNLIMITED, idleTime), StartAttempts.LATER);
    }

    /**
     * Returns an executor that rejects a task if all its threads are busy and {@code maxQueued} tasks are waiting. Its
     * threads exit after an idle minute.
     */
    public static ExecutorService withQueueLimit(int maxThreads, String name, int maxQueued) {
        return new WorkerPool(
                DaemonThreads.named(name),
                new Limits(maxThreads, maxThreads, maxQueued, DEFAULT_IDLE_TIME),
                StartAttempts.LATER);
    }

    /** Runs a task on a new thread: immediately, or after a shortage of threads has ended. */
    public static void startWhenPossible(String name, Runnable task) {
        ExecutorService thread = single(name);
        thread.execute(task);
        thread.shutdown();
    }

    /** Returns a timer with one thread. Do not change its thread factory or its number of threads. */
    public static ScheduledThreadPoolExecutor timer(String name) {
        return new TimerPool(task -> newSharedThread(name, task), StartAttempts.LATER);
    }

    /**
     * Returns the executor for listeners and continuations, which replaces the JDK's common pool. Like that pool, it
     * leaves one CPU free. If tasks block, it adds a thread every 5 ms, up to 256.
     */
    public static Executor shared() {
        return SHARED_EXECUTOR;
    }

    /**
     * Keeps a thread of the {@linkplain #shared shared executor} alive, so that its tasks run during a shortage.
     *
     * @return releases the reservation
     */
    public static Runnable reserveSharedThread() {
        SHARED.reserve();
        AtomicBoolean isReleased = new AtomicBoolean();
        return () -> {
            if (isReleased.compareAndSet(false, true)) {
                SHARED.release();
            }
        };
    }

    private static Thread newSharedThread(String name, Runnable task) {
        Thread thread = DaemonThreads.create(name, task);
        // The thread may outlive the bundle or application that happened to cause its start.
        thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
        return thread;
    }
}
