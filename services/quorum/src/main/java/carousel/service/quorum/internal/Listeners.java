package carousel.service.quorum.internal;

import java.util.IdentityHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread-safe set of listeners. Each is called in order, one call at a time, and never on the caller's thread. */
final class Listeners<L> {
    private static final Logger LOG = LoggerFactory.getLogger("QUORUM");

    private final Executor threads;
    private final IdentityHashMap<L, CallQueue> queues = new IdentityHashMap<>();

    Listeners(Executor threads) {
        this.threads = threads;
    }

    /** The queue of calls for one listener. */
    private final class CallQueue {
        private final L listener;
        private volatile boolean closed;
        /** Whether the call with the initial state has been queued. Guarded by the enclosing instance. */
        private boolean begun;

        private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

        CallQueue(L listener) {
            this.listener = listener;
        }

        void add(Consumer<? super L> call) {
            last = last.thenRunAsync(() -> invoke(call), threads);
        }

        private void invoke(Consumer<? super L> call) {
            if (closed) {
                return;
            }
            try {
                call.accept(listener);
            } catch (RuntimeException | LinkageError e) {
                LOG.error("A listener failed: {}", listener, e);
            }
        }
    }

    /** Adds a listener, and calls it with {@code first} to give it the current state. */
    synchronized void add(L listener, Consumer<? super L> first) {
        expect(listener);
        begin(listener, first);
    }

    /** Registers a listener that gets no calls until {@link #begin}. It may be removed before then. */
    synchronized void expect(L listener) {
        CallQueue queue = new CallQueue(listener);
        CallQueue before = queues.put(listener, queue);
        if (before != null) {
            before.closed = true;
        }
    }

    /**
     * Gives a listener registered by {@link #expect} its initial state and starts its events, unless it was removed.
     */
    synchronized void begin(L listener, Consumer<? super L> first) {
        CallQueue queue = queues.get(listener);
        if (queue != null && !queue.begun) {
            queue.begun = true;
            queue.add(first);
        }
    }

    synchronized void remove(L listener) {
        CallQueue queue = queues.remove(listener);
        if (queue != null) {
            queue.closed = true;
        }
    }

    synchronized void notifyEach(Consumer<? super L> call) {
        queues.values().stream().filter(queue -> queue.begun).forEach(queue -> queue.add(call));
    }
}
