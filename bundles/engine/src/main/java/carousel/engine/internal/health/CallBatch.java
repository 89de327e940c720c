package carousel.engine.internal.health;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Makes the calls of one query on a single thread, because waking a thread for each call costs more than the calls. If
 * a call blocks, the others get threads of their own, so that it cannot hide their problems. Thread-safe.
 */
final class CallBatch implements Executor {
    private static final long BLOCKED_MILLIS = 50;

    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    /** Adds a call that does not throw. */
    @Override
    public void execute(Runnable call) {
        waiting.add(call);
    }

    /** Starts all calls that were added. Blocks for at most 50 ms. */
    void runOn(Executor threads) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        threads.execute(() -> {
            drainTo(Runnable::run);
            done.countDown();
        });
        if (!done.await(BLOCKED_MILLIS, TimeUnit.MILLISECONDS)) {
            drainTo(threads);
        }
    }

    private void drainTo(Executor executor) {
        for (Runnable call = waiting.poll(); call != null; call = waiting.poll()) {
            executor.execute(call);
        }
    }
}
