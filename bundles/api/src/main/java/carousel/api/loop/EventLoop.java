package carousel.api.loop;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The single thread that owns all protocol state of a node. It receives, decrypts, orders and delivers each packet
 * without a thread switch, so the protocol code needs no locks. In the simulator, the loop runs on a virtual clock.
 *
 * <p>Tasks run in the order of submission. They must not block, because the node processes no packets while a task
 * runs. An exception from a task or timer is logged and does not stop the loop.
 */
@ProviderType
public interface EventLoop extends Executor {
    /** Returns the monotonic time in nanoseconds. Only differences between two values are meaningful. */
    long nanoTime();

    /**
     * Returns for how long the host has been suspended so far, which {@link #nanoTime} and timers do not count. The value
     * changes only with a suspend. This method is thread-safe, and costs about as much as reading two clocks.
     */
    default long suspendedNanos() {
        return 0;
    }

    /** Returns whether the calling thread is the event loop. */
    boolean inEventLoop();

    /**
     * Runs a task on the loop, after all tasks submitted earlier. This method is thread-safe and does not block.
     *
     * @throws java.util.concurrent.RejectedExecutionException if the loop has terminated
     */
    @Override
    void execute(Runnable task);

    /** Submits a task like {@link #execute}, but returns false instead of throwing if the loop has terminated. */
    default boolean tryExecute(Runnable task) {
        return LoopTasks.tryExecute(this, task);
    }

    /**
     * Creates a stopped timer that runs {@code task} on the loop. Create a timer once and restart it as needed, so that
     * starting it does not allocate.
     */
    LoopTimer newTimer(Runnable task);

    /**
     * Returns whether the loop still runs tasks, or false if its thread has terminated or hangs. This method is
     * thread-safe. It is meant to be polled about once per second by threads that wait for the loop.
     */
    default boolean isAlive() {
        return true;
    }

    /**
     * Blocks until the loop counts the latch down. There is no fixed timeout, so a slow machine causes no failure. Do
     * not call this method on the loop.
     *
     * @return true if the latch reached zero; false if it has not and the loop has terminated or hangs
     */
    default boolean await(CountDownLatch done) throws InterruptedException {
        while (!done.await(1, TimeUnit.SECONDS)) {
            if (!isAlive()) {
                return done.getCount() == 0;
            }
        }
        return true;
    }
}
