package carousel.blocks.internal.callbacks;

import carousel.blocks.internal.replication.Replica;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Runs tasks when the member has caught up with its group, however long that takes. All waiting tasks share one read
 * barrier, so thousands of them take no capacity from the application's operations. Thread-safe; no method blocks.
 */
public final class CatchUps {
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final Replica replica;
    private final Callbacks callbacks;

    // Guarded by this.
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private boolean isRunning;

    public CatchUps(Replica replica, Callbacks callbacks) {
        this.replica = replica;
        this.callbacks = callbacks;
    }

    /** Runs a task, which must not block, when this member has applied every write that completed before this call. */
    public void add(Runnable task) {
        synchronized (this) {
            waiting.add(task);
            if (isRunning) {
                return;
            }
            isRunning = true;
        }
        awaitAvailable();
    }

    public synchronized void remove(Runnable task) {
        waiting.remove(task);
    }

    /** The wait fails only if the member has left its group, and then no task ever runs. */
    private void awaitAvailable() {
        callbacks.whenDone(replica.ready(), (ready, failure) -> {
            if (failure == null) {
                read();
            }
        });
    }

    private void read() {
        List<Runnable> covered;
        synchronized (this) {
            covered = List.copyOf(waiting);
            isRunning = !covered.isEmpty();
        }
        if (covered.isEmpty()) {
            return;
        }
        // The barrier can complete on the event loop, and there can be thousands of tasks.
        callbacks.whenDone(callbacks.toOwn(replica.readBarrier()), (done, failure) -> {
            if (failure != null) {
                callbacks.schedule(RETRY_DELAY, this::awaitAvailable);
                return;
            }
            for (Runnable task : covered) {
                remove(task);
                task.run();
            }
            awaitAvailable();
        });
    }
}
