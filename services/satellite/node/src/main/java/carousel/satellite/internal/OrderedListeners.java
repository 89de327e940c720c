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
    private final IdentityHashMap<L, CompletableFuture<Void>> lines = new IdentityHashMap<>();

    /** Adds a listener. The call {@code first} gives it the current state. */
    synchronized void add(L listener, Consumer<? super L> first) {
        lines.put(listener, call(CompletableFuture.completedFuture(null), listener, first));
    }

    synchronized void remove(L listener) {
        lines.remove(listener);
    }

    private synchronized boolean isThere(L listener) {
        return lines.containsKey(listener);
    }

    synchronized void tell(Consumer<? super L> news) {
        lines.replaceAll((listener, last) -> call(last, listener, news));
    }

    private CompletableFuture<Void> call(CompletableFuture<Void> last, L listener, Consumer<? super L> news) {
        return last.thenRunAsync(
                () -> {
                    if (!isThere(listener)) {
                        return;
                    }
                    try {
                        news.accept(listener);
                    } catch (RuntimeException | LinkageError e) {
                        LOG.error("A listener failed: {}", listener, e);
                    }
                },
                ForkJoinPool.commonPool());
    }
}
