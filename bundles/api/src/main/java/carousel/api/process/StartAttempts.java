package carousel.api.process;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Starts the threads that an executor lacks, and retries for as long as the operating system denies them. */
final class StartAttempts {
    private static final long RETRY_MILLIS = 500;

    /** Runs tasks on the JDK's timer thread, which never exits once it has started. */
    static final Executor LATER = CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

    static {
        // Start the timer thread now, because a retry needs it at a time when no thread can be started.
        tryExecute(LATER, () -> {});
    }

    private final Runnable startMissingThreads;
    private final Executor later;
    private final AtomicBoolean isRetryPending = new AtomicBoolean();

    StartAttempts(Runnable startMissingThreads, Executor later) {
        this.startMissingThreads = startMissingThreads;
        this.later = later;
    }

    /** Makes an attempt, unless a retry is pending. The JVM prints a warning for every attempt that fails. */
    void attempt() {
        if (isRetryPending.get()) {
            return;
        }
        try {
            startMissingThreads.run();
        } catch (ThreadStartException e) {
            retryLater();
        } catch (OutOfMemoryError e) {
            // The JDK's executors bypass Thread.start().
            DaemonThreads.countFailedStart();
            retryLater();
        }
    }

    private void retryLater() {
        if (isRetryPending.compareAndSet(false, true) && !tryExecute(later, this::retry)) {
            isRetryPending.set(false); // Without the timer thread, the executor's next task causes the retry.
        }
    }

    private void retry() {
        isRetryPending.set(false);
        attempt();
    }

    /** Passes a task to the JDK's timer. Returns false if the timer's thread cannot be started. */
    static boolean tryExecute(Executor executor, Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }
}
