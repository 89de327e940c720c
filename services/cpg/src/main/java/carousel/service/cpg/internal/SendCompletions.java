package carousel.service.cpg.internal;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of many sent messages in one task. A callback of one future may block waiting for another, so
 * the task also submits itself to the executor again, and another thread can complete the remaining futures.
 */
final class SendCompletions implements Runnable {
    private final List<? extends Runnable> results;
    private final Executor executor;
    private final AtomicInteger next = new AtomicInteger();

    /** The thread that is resubmitting this task, or null. Used to detect an executor that runs tasks inline. */
    private volatile @Nullable Thread submitter;

    SendCompletions(List<? extends Runnable> results, Executor executor) {
        this.results = results;
        this.executor = executor;
    }

    @Override
    public void run() {
        if (Thread.currentThread().equals(submitter)) {
            return; // the executor runs tasks inline, so there is no other thread
        }
        int index = next.getAndIncrement();
        if (index + 1 < results.size()) {
            submitter = Thread.currentThread();
            executor.execute(this);
            submitter = null;
        }
        for (; index < results.size(); index = next.getAndIncrement()) {
            results.get(index).run();
        }
    }
}
