package carousel.blocks.internal.callbacks;

import carousel.blocks.Subscription;
import carousel.blocks.internal.replication.ReplicaStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the nodes that have a session to listeners. A listener that falls behind gets only the latest list.
 * Thread-safe; no method blocks.
 */
public final class LiveNodes {
    private final Callbacks callbacks;
    private final Set<Registration> registrations = new CopyOnWriteArraySet<>();
    private volatile List<Integer> nodes = List.of();

    public LiveNodes(Callbacks callbacks) {
        this.callbacks = callbacks;
    }

    /** A member that is not available has no current list, and the others may already have dropped it from theirs. */
    public void update(ReplicaStatus status) {
        nodes = status.state() == ReplicaStatus.State.AVAILABLE ? status.sessionNodes() : List.of();
        registrations.forEach(Registration::schedule);
    }

    /** Reports the current node ids in ascending order, and then each change. */
    public Subscription subscribe(Consumer<List<Integer>> listener) {
        Registration registration = new Registration(listener);
        registrations.add(registration);
        registration.schedule();
        return () -> registrations.remove(registration);
    }

    private final class Registration {
        private final Consumer<List<Integer>> listener;
        private final Executor calls = callbacks.newApplicationQueue();
        private final AtomicBoolean isScheduled = new AtomicBoolean();

        /** Used only in the queue. */
        private @Nullable List<Integer> reported;

        Registration(Consumer<List<Integer>> listener) {
            this.listener = listener;
        }

        void schedule() {
            if (isScheduled.compareAndSet(false, true)) {
                calls.execute(this::report);
            }
        }

        private void report() {
            isScheduled.set(false);
            List<Integer> current = nodes;
            if (!current.equals(reported) && registrations.contains(this)) {
                reported = current;
                callbacks.callListener("listener of the members", () -> listener.accept(current));
            }
        }
    }
}
