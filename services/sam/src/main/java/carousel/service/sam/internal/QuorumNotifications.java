package carousel.service.sam.internal;

import carousel.api.quorum.QuorumState;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Passes the notifications about quorum to the supervisor's event loop. An application that needs quorum starts only
 * when they have caught up with the current state, so that no older loss can reach the new instance.
 */
final class QuorumNotifications {
    private final Executor loop;
    private final Supplier<QuorumState> current;
    private final Consumer<Boolean> listener;
    private final AtomicInteger queued = new AtomicInteger();
    private QuorumState delivered = QuorumState.UNDECIDED;

    QuorumNotifications(Executor loop, Supplier<QuorumState> current, Consumer<Boolean> listener) {
        this.loop = loop;
        this.current = current;
        this.listener = listener;
    }

    /** Queues a notification. A loss of quorum counts even if it is over by the time of its delivery. Thread-safe. */
    void add(QuorumState state) {
        queued.incrementAndGet();
        loop.execute(() -> {
            queued.decrementAndGet();
            delivered = state;
            listener.accept(state.quorate() && current.get().quorate());
        });
    }

    /** Returns whether the node is quorate, and has handled all earlier changes. Call it on the event loop. */
    boolean mayStart() {
        QuorumState now = current.get();
        // The ring reveals a change that is still in the queue of the quorum service.
        return now.quorate() && delivered.quorate() && now.ring().equals(delivered.ring()) && queued.get() == 0;
    }
}
