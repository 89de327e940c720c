package carousel.api.process;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A thread pool that queues a task before it starts a thread for it, so that a failed start only delays the task. The
 * JDK's pools throw an error in that case, and the caller cannot tell whether the task will still run.
 *
 * <p>Threads are woken or started one at a time, so a burst of short tasks needs only a few. Invariant: while a task
 * waits and the pool has capacity, a thread is on its way to the queue, or a retry or a progress check is pending.
 */
final class WorkerPool extends AbstractExecutorService {
    /**
     * The size of a pool.
     *
     * @param eagerThreads how many tasks run concurrently as long as the queue advances
     * @param maxThreads how many tasks run concurrently if tasks block
     * @param maxQueued how many tasks may wait while all threads are busy
     */
    record Limits(int eagerThreads, int maxThreads, int maxQueued, Duration idleTime) {
        Limits {
            if (maxThreads < 1) {
                throw new IllegalArgumentException("The pool has " + maxThreads + " threads, expected 1 or more.");
            }
        }
    }

    private static final Executor PROGRESS_CHECKS =
            CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS, Runnable::run);

    private final ThreadFactory factory;
    private final Limits limits;
    private final long idleNanos;
    private final StartAttempts starts;
    private final CountDownLatch terminated = new CountDownLatch(1);

    // The remaining fields are guarded by this.
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Set<Thread> threads = new HashSet<>();

    /** The waiting threads, most recently used first, so that surplus threads get no task and exit. */
    private final Deque<Thread> idle = new ArrayDeque<>();

    private int busyThreads;
    private int reservations;
    private long takenTasks;
    private boolean isCheckPending;

    /** Whether the last progress check found that the queue did not advance. */
    private boolean isStalled;

    private boolean isShutdown;
    private boolean isInterrupting;

    WorkerPool(ThreadFactory factory, Limits limits, Executor later) {
        this.factory = factory;
        this.limits = limits;
        this.idleNanos = TimeUnit.NANOSECONDS.convert(limits.idleTime());
        this.starts = new StartAttempts(this::startThread, later);
    }

    @Override
    public void execute(Runnable task) {
        Objects.requireNonNull(task, "task");
        synchronized (this) {
            if (isShutdown) {
                throw new RejectedExecutionException("The executor has been shut down.");
            }
            if (tasks.size() - (limits.maxThreads() - busyThreads) >= limits.maxQueued()) {
                throw new RejectedExecutionException("The executor already has " + tasks.size() + " waiting tasks.");
            }
            tasks.add(task);
        }
        callThread();
    }

    /** Keeps one thread alive, even if it is idle, until each reservation has been released. */
    void reserve() {
        synchronized (this) {
            reservations++;
        }
        starts.attempt();
    }

    synchronized void release() {
        reservations--;
        idle.forEach(LockSupport::unpark);
    }

    private void callThread() {
        if (!dispatchWithoutStart()) {
            starts.attempt();
        }
    }

    /** Wakes a thread or schedules a progress check, if a task needs that. Returns false if it needs a new thread. */
    private boolean dispatchWithoutStart() {
        Thread waiting;
        synchronized (this) {
            if (!isTaskUnattended()) {
                return true;
            }
            if (busyThreads >= limits.eagerThreads() && !isStalled && scheduleProgressCheck()) {
                return true;
            }
            waiting = idle.pollFirst();
        }
        if (waiting != null) {
            LockSupport.unpark(waiting);
        }
        return waiting != null;
    }

    private synchronized boolean isTaskUnattended() {
        return !tasks.isEmpty() && busyThreads < limits.maxThreads() && threads.size() == busyThreads + idle.size();
    }

    private synchronized boolean scheduleProgressCheck() {
        long takenBefore = takenTasks;
        isCheckPending = isCheckPending || StartAttempts.tryExecute(PROGRESS_CHECKS, () -> checkProgress(takenBefore));
        return isCheckPending;
    }

    private void checkProgress(long takenBefore) {
        synchronized (this) {
            isCheckPending = false;
            isStalled = takenTasks == takenBefore;
        }
        callThread();
    }

    private void startThread() {
        Thread thread = addThreadIfNeeded();
        if (thread == null) {
            return;
        }
        try {
            thread.start();
        } catch (ThreadStartException | OutOfMemoryError e) {
            remove(thread);
            dispatchWithoutStart(); // Other callers may have relied on this thread.
            throw e;
        }
    }

    private synchronized @Nullable Thread addThreadIfNeeded() {
        if (dispatchWithoutStart() && !(threads.isEmpty() && reservations > 0)) {
            return null;
        }
        Thread thread = factory.newThread(this::work);
        threads.add(thread);
        return thread;
    }

    private synchronized void remove(Thread thread) {
        threads.remove(thread);
        terminateIfDone();
    }

    private synchronized void terminateIfDone() {
        if (isShutdown && threads.isEmpty() && tasks.isEmpty()) {
            terminated.countDown();
        }
    }

    private void work() {
        while (runNext()) {
            // The task is local to runNext, so that an idle thread holds no reference to it.
        }
    }

    private boolean runNext() {
        Runnable task = awaitTask();
        if (task == null) {
            return false;
        }
        try {
            callThread();
            task.run();
        } catch (Throwable failure) {
            report(failure);
        } finally {
            synchronized (this) {
                busyThreads--;
            }
        }
        return true;
    }

    private static void report(Throwable failure) {
        try {
            Thread self = Thread.currentThread();
            self.getUncaughtExceptionHandler().uncaughtException(self, failure);
        } catch (OutOfMemoryError e) {
            // The pool still counts on this thread, so it must not die of a full heap.
        }
    }

    /** Returns the next task, or null after it has removed the current thread from the pool. */
    private @Nullable Runnable awaitTask() {
        Thread self = Thread.currentThread();
        long idleSinceNanos = System.nanoTime();
        while (true) {
            long waitNanos;
            synchronized (this) {
                idle.remove(self);
                // An interrupt is meant for one task only, unless the whole pool is being stopped.
                if (isInterrupting) {
                    self.interrupt();
                } else {
                    Thread.interrupted();
                }
                Runnable task = tasks.poll();
                if (task != null) {
                    busyThreads++;
                    takenTasks++;
                    isStalled = false;
                    return task;
                }
                boolean isReserved = reservations > 0 && threads.size() == 1;
                waitNanos = isReserved ? Long.MAX_VALUE : idleNanos - (System.nanoTime() - idleSinceNanos);
                if (isShutdown || waitNanos <= 0) {
                    remove(self);
                    return null;
                }
                idle.addFirst(self);
            }
            LockSupport.parkNanos(this, waitNanos);
        }
    }

    @Override
    public synchronized void shutdown() {
        isShutdown = true;
        idle.forEach(LockSupport::unpark);
        terminateIfDone();
    }

    @Override
    public synchronized List<Runnable> shutdownNow() {
        List<Runnable> dropped = new ArrayList<>(tasks);
        tasks.clear();
        isInterrupting = true;
        shutdown();
        threads.forEach(Thread::interrupt);
        return dropped;
    }

    @Override
    public synchronized boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return terminated.getCount() == 0;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return terminated.await(timeout, unit);
    }
}
