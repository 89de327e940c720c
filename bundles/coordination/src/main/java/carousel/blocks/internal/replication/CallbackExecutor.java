package carousel.blocks.internal.replication;

import carousel.api.process.ThreadPools;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs application code on daemon threads. Whenever a task waits, one more thread is on its way to the queue, so a task
 * that blocks delays the others by about a millisecond. That thread first leaves the queue to one that has just begun
 * a task, so a burst of short tasks wakes two threads instead of one for each task.
 */
public final class CallbackExecutor implements Executor {
    /** The default executor for futures and listeners. Its threads exit when they are idle. */
    public static final CallbackExecutor SHARED = new CallbackExecutor();

    private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutor.class);

    private static final long PATIENCE_NANOS = 1_000_000;

    private final Executor threads = ThreadPools.upTo(
            Integer.MAX_VALUE,
            ContextLoaders.neutralThreads("carousel-callback"),
            Duration.ofSeconds(SystemEnvironment.IDLE_SECONDS));
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isThreadOnItsWay = new AtomicBoolean();

    /** The tasks that wait for the end of a burst; see {@link #tryRunAfterBurst}. */
    private final Queue<Runnable> afterBurst = new ConcurrentLinkedQueue<>();

    /** The last thread that has begun a task since a thread found the queue empty. Only speed depends on it. */
    private volatile @Nullable Thread serving;

    /** The thread that is in {@link #collect}, and whether it has added a task. Only speed depends on them. */
    private volatile @Nullable Thread collector;

    private volatile boolean isCollecting;

    private volatile @Nullable Thread waiting;

    CallbackExecutor() {}

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        boolean mayWait = Thread.currentThread().equals(collector);
        if (mayWait != isCollecting) {
            isCollecting = mayWait;
        }
        callThread();
        if (!mayWait && serving == null) {
            LockSupport.unpark(waiting);
        }
    }

    /**
     * Runs code that adds many tasks. They start when it returns, or after about a millisecond if it takes longer. A
     * thread that started on the first task would overtake the code, and would have to be woken again for each task.
     */
    public void collect(Runnable producer) {
        collector = Thread.currentThread();
        try {
            producer.run();
        } finally {
            collector = null;
            isCollecting = false;
            if (serving == null && !tasks.isEmpty()) {
                LockSupport.unpark(waiting);
            }
        }
    }

    private void callThread() {
        if (!isThreadOnItsWay.get() && isThreadOnItsWay.compareAndSet(false, true)) {
            try {
                threads.execute(this::runTasks);
            } catch (OutOfMemoryError e) {
                isThreadOnItsWay.set(false); // The next task calls a thread for the waiting ones too.
                throw e;
            }
        }
    }

    /**
     * Runs a task when the queued ones have run, or after about a millisecond if they take longer. The calling thread
     * usually runs it, which saves a wake-up.
     *
     * @return false, without accepting the task, unless the caller is a task with further ones queued after it
     */
    public boolean tryRunAfterBurst(Runnable task) {
        if (!Thread.currentThread().equals(serving) || tasks.isEmpty()) {
            return false;
        }
        afterBurst.add(task);
        callThread();
        return true;
    }

    private void runTasks() {
        Thread self = Thread.currentThread();
        waiting = self;
        if (serving != null || isCollecting) {
            LockSupport.parkNanos(PATIENCE_NANOS);
        }
        waiting = null;
        isThreadOnItsWay.set(false);
        runAfterBurst();
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            if (!self.equals(serving)) {
                serving = self;
            }
            try {
                if (!tasks.isEmpty()) {
                    callThread();
                }
            } finally {
                run(task);
            }
        }
        serving = null;
        runAfterBurst();
    }

    private void runAfterBurst() {
        for (Runnable task = afterBurst.poll(); task != null; task = afterBurst.poll()) {
            run(task);
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("A callback failed", e);
        }
        var _ = Thread.interrupted(); // The interrupt status of one task must not reach the next.
    }
}
