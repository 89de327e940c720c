package carousel.blocks.internal.callbacks;

import carousel.api.process.ThreadPools;
import carousel.blocks.internal.replication.CallbackExecutor;
import carousel.blocks.internal.replication.ContextLoaders;
import carousel.blocks.internal.replication.LostTasks;
import carousel.common.concurrent.SerialExecutor;
import carousel.common.log.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides on which threads callbacks, completions and timeouts run. No method runs a task on the calling thread, so all
 * may be called with a lock held. Thread-safe.
 *
 * <p>The threads exit when they are idle. There is nothing to close, and futures can still fail after their owner has
 * been closed.
 *
 * <p>The common pool is never used. Passing a result to a callback thread costs time, but blocked application code then
 * cannot stop the protocol.
 */
public final class Callbacks {
    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);
    private static final long IDLE_SECONDS = 2;
    private static final long FULLY_LOGGED_FAILURES = 16;
    private static final ScheduledThreadPoolExecutor TIMERS = timers();

    /** Runs tasks after a delay. */
    @FunctionalInterface
    public interface Timer {
        /** Schedules a task, and returns the action that cancels it. */
        Runnable schedule(Duration delay, Runnable task);
    }

    private final Executor own;
    private final @Nullable Executor application;
    private final Timer timer;
    private final LostTasks lostTasks = new LostTasks();
    private final AtomicLong listenerFailures = new AtomicLong();

    /** True on each thread on which the application's executor has run a task. */
    @SuppressWarnings("ThreadLocalUsage") // Each instance has its own executor, and the value retains nothing.
    private final ThreadLocal<Boolean> isExecutorThread = new ThreadLocal<>();

    /**
     * Creates an instance on the given threads, for example those of a simulation.
     *
     * @param own runs each task without waiting for other tasks
     * @param application runs the application's callbacks, or null to run them on {@code own}
     */
    public Callbacks(Executor own, @Nullable Executor application, Timer timer) {
        this.own = own;
        this.application = application;
        this.timer = timer;
    }

    /**
     * Creates an instance on the daemon threads that all groups share.
     *
     * @param application runs the application's callbacks, or null to run them on those threads
     */
    public static Callbacks create(@Nullable Executor application) {
        return new Callbacks(ContextLoaders.withCurrent(CallbackExecutor.SHARED), application, (delay, task) -> {
            Future<?> scheduled = TIMERS.schedule(task, TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
            return () -> scheduled.cancel(false);
        });
    }

    private static ScheduledThreadPoolExecutor timers() {
        ScheduledThreadPoolExecutor timers = ThreadPools.timer("carousel-timeouts");
        timers.setRemoveOnCancelPolicy(true);
        timers.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timers.allowCoreThreadTimeOut(true);
        return timers;
    }

    /** Runs a task that must not wait for the application's executor. */
    public void runOwn(Runnable task) {
        own.execute(task);
    }

    /** Runs a task that calls application code. */
    public void runApplication(Runnable task) {
        Executor target = application;
        if (target == null) {
            own.execute(task);
            return;
        }
        // The application's executor may block or run the task on its caller, so the caller is one of the own threads.
        own.execute(() -> {
            AtomicBoolean hasStarted = new AtomicBoolean();
            Runnable once = () -> {
                if (hasStarted.compareAndSet(false, true)) {
                    task.run();
                }
            };
            try {
                target.execute(() -> {
                    isExecutorThread.set(true);
                    once.run();
                });
            } catch (RejectedExecutionException e) { // The executor is full or shut down. Futures must still complete.
                once.run();
            } catch (RuntimeException | Error e) { // For example, the executor could not start a thread.
                once.run();
                throw e;
            }
        });
    }

    /** Returns whether the current thread is known to belong to an executor that the application has set. */
    boolean isOnApplicationExecutor() {
        return isExecutorThread.get() != null;
    }

    /** Runs a task on the own threads after a delay, and returns the action that cancels it. */
    public Runnable schedule(Duration delay, Runnable task) {
        return timer.schedule(delay, lostTasks.guard(() -> own.execute(lostTasks.guard(task))));
    }

    /** Returns a future that gets the outcome of {@code source} on the application's executor. */
    public <T extends @Nullable Object> CompletableFuture<T> toApplication(CompletableFuture<T> source) {
        return relay(source, new CompletableFuture<>(), this::runApplication);
    }

    /**
     * Returns the future of a lock request, like {@link #toApplication(CompletableFuture)}.
     *
     * @param onUndelivered runs if the future fails, or if the application completes it first with another value
     */
    public <T> CompletableFuture<T> toApplication(CompletableFuture<T> source, LockUse use, Runnable onUndelivered) {
        CompletableFuture<T> result = relay(source, new GrantFuture<>(use), this::runApplication);
        Futures.whenDone(result, LOG, "Undoing an operation", (value, failure) -> {
            boolean isDelivered = failure == null
                    && source.isDone()
                    && !source.isCompletedExceptionally()
                    && source.join().equals(value);
            if (!isDelivered) {
                onUndelivered.run();
            }
        });
        return result;
    }

    /** Returns a future that gets the outcome of {@code source} on the own threads. */
    public <T extends @Nullable Object> CompletableFuture<T> toOwn(CompletableFuture<T> source) {
        return relay(source, new CompletableFuture<>(), own);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The result receives every outcome.
    private static <T extends @Nullable Object> CompletableFuture<T> relay(
            CompletableFuture<T> source, CompletableFuture<T> result, Executor executor) {
        // The result has no dependent actions yet, so an outcome that is known already can be set on this thread.
        Executor completer = source.isDone() ? Runnable::run : executor;
        source.whenComplete((value, failure) -> completer.execute(() -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(Futures.cause(failure));
            }
        }));
        return result;
    }

    /**
     * Calls a listener of the application on the current thread. A failure is counted and logged. The log has the first
     * failures and then ever fewer, because a listener may fail for each change.
     *
     * @param listener names the listener in the log
     * @return false if the listener threw
     */
    public boolean callListener(String listener, Runnable call) {
        try {
            call.run();
            return true;
        } catch (Throwable failure) { // Errors too: a failed assertion must not end the delivery of events.
            long count = listenerFailures.incrementAndGet();
            if (count <= FULLY_LOGGED_FAILURES || Long.bitCount(count) == 1) {
                LOG.error("The {} threw an exception (listener failure number {})", listener, count, failure);
            }
            return false;
        }
    }

    /** Returns how often {@link #callListener} has failed. */
    public long listenerFailures() {
        return listenerFailures.get();
    }

    /** Returns an executor that runs tasks like {@link #runOwn}, in order and one at a time. */
    public Executor newOwnQueue() {
        Executor queue = new SerialExecutor(lostTasks.tracking(own), failure -> {
            lostTasks.add(failure);
            logFailure(failure);
        });
        return task -> {
            try {
                queue.execute(task);
            } catch (OutOfMemoryError e) {
                throw lostTasks.rethrow(e);
            }
        };
    }

    /** Returns the record of the own queues' and timers' tasks that have failed. */
    public LostTasks lostTasks() {
        return lostTasks;
    }

    /** Passes the outcome of a future to a step without which the member cannot continue. */
    public <T extends @Nullable Object> void whenDone(
            CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> step) {
        Futures.ignore(future.handle((result, failure) -> {
            try {
                step.accept(result, failure);
            } catch (RuntimeException | Error e) {
                lostTasks.add(e);
            }
            return true;
        }));
    }

    /** Returns an executor that runs tasks like {@link #runApplication}, in order and one at a time. */
    public Executor newApplicationQueue() {
        return new SerialExecutor(this::runApplication, Callbacks::logFailure);
    }

    private static void logFailure(Throwable failure) {
        try {
            LOG.error("A callback failed", failure);
        } catch (OutOfMemoryError e) {
            // The queue would stop permanently if this method threw.
        }
    }
}
