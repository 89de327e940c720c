package carousel.blocks.internal.replication;

import carousel.api.process.ThreadPools;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs application code on daemon threads. A task that blocks never delays another one, yet a burst of short tasks
 * needs only a few threads: whenever a task waits, one more thread is on its way to the queue.
 */
public final class CallbackExecutor implements Executor {
    /** The default executor for futures and listeners. Its threads exit when they are idle. */
    public static final Executor SHARED = new CallbackExecutor();

    private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutor.class);

    private final Executor threads = ThreadPools.upTo(
            Integer.MAX_VALUE, "carousel-callback", Duration.ofSeconds(SystemEnvironment.IDLE_SECONDS));
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isThreadOnItsWay = new AtomicBoolean();

    private CallbackExecutor() {}

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        callThread();
    }

    private void callThread() {
        if (isThreadOnItsWay.compareAndSet(false, true)) {
            threads.execute(this::runTasks);
        }
    }

    private void runTasks() {
        isThreadOnItsWay.set(false);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            if (!tasks.isEmpty()) {
                callThread();
            }
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                LOG.error("A callback failed", e);
            }
            var unused = Thread.interrupted(); // The interrupt status of one task must not reach the next.
        }
    }
}
