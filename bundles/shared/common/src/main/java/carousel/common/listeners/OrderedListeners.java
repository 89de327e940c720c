package carousel.common.listeners;

import carousel.api.internal.DirectQuorumListener;
import carousel.common.concurrent.SerialExecutor;
import java.util.IdentityHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * A thread-safe set of listeners that are called on an executor. Each listener receives its events one at a time and in
 * order, and a slow listener does not delay the others. A {@link DirectQuorumListener} is called without the executor.
 */
public final class OrderedListeners<L> {
    private final Logger log;
    private final Executor threads;
    private final IdentityHashMap<L, CallQueue> queues = new IdentityHashMap<>();

    public OrderedListeners(Executor threads, Logger log) {
        this.log = log;
        this.threads = threads;
    }

    /** The queue of calls for one listener. */
    private final class CallQueue {
        private final L listener;
        private final Executor calls;
        private volatile boolean closed;
        /** Whether the call with the initial state has been queued. Guarded by the enclosing instance. */
        private boolean begun;

        CallQueue(L listener) {
            this.listener = listener;
            Executor target = listener instanceof DirectQuorumListener ? Runnable::run : threads;
            calls = new SerialExecutor(target, failure -> log.error("A listener failed: {}", listener, failure));
        }

        void add(Consumer<? super L> call) {
            calls.execute(() -> {
                if (!closed) {
                    call.accept(listener);
                }
            });
        }
    }

    /** Adds a listener, and calls it with {@code first} to give it the current state. */
    public synchronized void add(L listener, Consumer<? super L> first) {
        expect(listener);
        begin(listener, first);
    }

    /** Registers a listener that gets no calls until {@link #begin}. It may be removed before then. */
    public synchronized void expect(L listener) {
        CallQueue queue = new CallQueue(listener);
        CallQueue before = queues.put(listener, queue);
        if (before != null) {
            before.closed = true;
        }
    }

    /**
     * Gives a listener registered by {@link #expect} its initial state and starts its events, unless it was removed.
     */
    public synchronized void begin(L listener, Consumer<? super L> first) {
        CallQueue queue = queues.get(listener);
        if (queue != null && !queue.begun) {
            queue.begun = true;
            queue.add(first);
        }
    }

    public synchronized void remove(L listener) {
        CallQueue queue = queues.remove(listener);
        if (queue != null) {
            queue.closed = true;
        }
    }

    public synchronized void notifyEach(Consumer<? super L> call) {
        // A direct listener may remove itself, so iterate over a copy.
        queues.values().stream().filter(queue -> queue.begun).toList().forEach(queue -> queue.add(call));
    }
}
