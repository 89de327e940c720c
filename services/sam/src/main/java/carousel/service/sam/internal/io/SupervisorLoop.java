package carousel.service.sam.internal.io;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.process.DaemonThreads;
import carousel.api.process.ThreadPools;
import java.io.IOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The supervisor's event loop, with sockets and timers. It is separate from the node's event loop, because starting a
 * process blocks for milliseconds and because supervision must continue while the engine is replaced.
 */
public final class SupervisorLoop implements EventLoop {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    interface ReadyHandler {
        void run() throws IOException;
    }

    private final Selector selector;
    private final Thread thread;

    /** Guarded by itself, as is {@link #closed}. */
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    private boolean closed;

    /** The running timers, earliest first. Confined to the event loop thread. */
    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>((one, other) -> Long.signum(one.dueNanos - other.dueNanos));

    private final class Timer implements LoopTimer {
        private final Runnable task;
        private long dueNanos;
        private boolean running;

        Timer(Runnable task) {
            this.task = task;
        }

        @Override
        public void start(long delayNanos) {
            cancel();
            dueNanos = nanoTime() + delayNanos;
            running = true;
            timers.add(this);
        }

        @Override
        public void cancel() {
            if (running) {
                running = false;
                timers.remove(this);
            }
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    public SupervisorLoop() throws IOException {
        this("carousel-sam");
    }

    public SupervisorLoop(String threadName) throws IOException {
        thread = DaemonThreads.create(threadName, this::run);
        selector = Selector.open();
        DaemonThreads.startWhenPossible(thread);
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public boolean inEventLoop() {
        return Thread.currentThread().equals(thread);
    }

    @Override
    public void execute(Runnable task) {
        if (!tryExecute(task)) {
            throw new RejectedExecutionException("the supervisor has stopped");
        }
    }

    /**
     * Queues a task. Returns false if the event loop is closed. That is not an error, because events can still arrive
     * during shutdown.
     */
    @Override
    public boolean tryExecute(Runnable task) {
        synchronized (tasks) {
            if (closed) {
                return false;
            }
            tasks.add(task);
        }
        if (!inEventLoop()) { // the loop runs all queued tasks before it blocks
            selector.wakeup();
        }
        return true;
    }

    /** Runs an operation on the event loop. The future completes on another thread, so its callbacks may block. */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose passes on the result of the inner future.
    public <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> operation) {
        try {
            return CompletableFuture.supplyAsync(operation, this)
                    .thenCompose(Function.identity())
                    .thenApplyAsync(Function.identity(), ThreadPools.shared());
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new CorosyncException(CorosyncStatus.LIBRARY, "The supervisor has stopped."));
        }
    }

    @Override
    public LoopTimer newTimer(Runnable task) {
        return new Timer(task);
    }

    /** Registers a channel. Use the returned key to change the operations of interest. */
    SelectionKey watch(SelectableChannel channel, int operations, ReadyHandler ready) throws IOException {
        channel.configureBlocking(false);
        SelectionKey key = channel.register(selector, operations, ready);
        selector.wakeup(); // the loop may already be blocked in select
        return key;
    }

    private void run() {
        try {
            while (true) {
                for (Runnable task = nextTask(); task != null; task = nextTask()) {
                    run(task);
                }
                if (!selector.isOpen()) {
                    return;
                }
                select();
                runDueTimers();
            }
        } catch (IOException e) {
            LOG.error(
                    "The supervisor has failed and no longer monitors applications: {}. Restart the node.",
                    e.getMessage(),
                    e);
        }
    }

    private @Nullable Runnable nextTask() {
        synchronized (tasks) {
            return tasks.poll();
        }
    }

    private void runDueTimers() throws IOException {
        while (isTimerDue()) {
            Timer next = timers.element();
            next.cancel();
            run(next.task);
            if (!isTimerDue() || !selector.isOpen()) {
                return;
            }
            // Read the applications' heartbeats before the next timer. Otherwise a slow timer task could cause a false
            // heartbeat timeout.
            selector.selectNow(this::ready);
        }
    }

    private boolean isTimerDue() {
        return !timers.isEmpty() && timers.element().dueNanos - nanoTime() <= 0;
    }

    /** Blocks until a channel is ready, the next timer is due, or a task is submitted. */
    private void select() throws IOException {
        Timer next = timers.peek();
        long leftNanos = next == null ? 0 : next.dueNanos - nanoTime();
        if (next == null) {
            selector.select(this::ready);
        } else if (leftNanos <= 0) {
            selector.selectNow(this::ready);
        } else {
            selector.select(this::ready, TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1);
        }
    }

    private void ready(SelectionKey key) {
        if (!key.isValid()) {
            return; // the channel was closed while an earlier key was handled
        }
        try {
            ((ReadyHandler) key.attachment()).run();
        } catch (IOException e) {
            LOG.debug("A connection has ended: {}", e.getMessage());
            close(key);
        } catch (RuntimeException e) {
            LOG.error("Closing the connection of an application, because its message could not be handled", e);
            close(key);
        }
    }

    private static void close(SelectionKey key) {
        try {
            key.channel().close();
        } catch (IOException e) {
            LOG.debug("A connection cannot be closed", e);
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
            LOG.error("A task of the supervisor failed; supervision continues", e);
        }
    }

    /**
     * Runs the queued tasks and stops the thread. Must not be called on the event loop thread.
     *
     * @param last the final task; it runs before the connections are closed, and nothing is read after it
     */
    public void close(Runnable last) {
        synchronized (tasks) {
            tasks.add(last);
            tasks.add(this::closeSelector);
            closed = true;
        }
        selector.wakeup();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeSelector() {
        selector.keys().forEach(SupervisorLoop::close);
        try {
            selector.close();
        } catch (IOException e) {
            LOG.debug("The selector cannot be closed", e);
        }
    }
}
