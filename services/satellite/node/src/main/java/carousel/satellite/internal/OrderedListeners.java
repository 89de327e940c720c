package carousel.satellite.internal;

import java.util.IdentityHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread-safe set of listeners. Each is called in order, one call at a time, on the common pool. */
final class OrderedListeners<L> {
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /** The most recently queued call of each listener. */
    private final IdentityHashMap<L, CompletableFuture<Void>> lastCalls = new IdentityHashMap<>();

    /** Adds a listener and queues {@code first} as its first callback, which should give it the current state. */
    synchronized void add(L listener, Consumer<? super L> first) {
        lastCalls.put(listener, call(CompletableFuture.completedFuture(null), listener, first));
    }

    synchronized void remove(L listener) {
        lastCalls.remove(listener);
    }

    private synchronized boolean contains(L listener) {
        return lastCalls.containsKey(listener);
    }

    synchronized void notifyEach(Consumer<? super L> callback) {
        lastCalls.replaceAll((listener, last) -> call(last, listener, callback));
    }

    private CompletableFuture<Void> call(CompletableFuture<Void> last, L listener, Consumer<? super L> callback) {
        return last.thenRunAsync(
                () -> {
                    if (!contains(listener)) {
                        return;
                    }
                    try {
                        callback.accept(listener);
                    } catch (RuntimeException | LinkageError e) {
                        LOG.error("A listener failed: {}", listener, e);
                    }
                },
                ForkJoinPool.commonPool());
    }
}
