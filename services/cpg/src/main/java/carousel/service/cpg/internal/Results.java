package carousel.service.cpg.internal;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Completes the send results of many messages in one task. A callback of one result may block on another result, so a
 * further task stays submitted while any result is incomplete.
 */
final class Results implements Runnable {
    private final List<? extends Runnable> results;
    private final Executor executor;
    private final AtomicInteger next = new AtomicInteger();

    /** The thread that is submitting the further task. */
    private volatile @Nullable Thread asking;

    Results(List<? extends Runnable> results, Executor executor) {
        this.results = results;
        this.executor = executor;
    }

    @Override
    public void run() {
        if (Thread.currentThread().equals(asking)) {
            return; // the executor runs tasks inline, so there is no other thread
        }
        int mine = next.getAndIncrement();
        if (mine + 1 < results.size()) {
            asking = Thread.currentThread();
            executor.execute(this);
            asking = null;
        }
        for (; mine < results.size(); mine = next.getAndIncrement()) {
            results.get(mine).run();
        }
    }
}
