package carousel.console.internal.support;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Lets equal requests share one call and its result or failure, so that the load on the ring does not grow with the
 * number of open pages. Thread-safe.
 */
public final class SharedCalls {
    static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private record Call(long startNanos, FutureTask<byte[]> task) {}

    private final Map<Object, Call> calls = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;

    public SharedCalls(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns the result of a pending or recent call with an equal key, or else runs the call on this thread. */
    public byte[] get(Object key, Supplier<byte[]> call) {
        long nowNanos = nanoTime.getAsLong();
        calls.values().removeIf(old -> old.task().isDone() && nowNanos - old.startNanos() >= MAX_AGE_NANOS);
        FutureTask<byte[]> task = calls.computeIfAbsent(key, _ -> new Call(nowNanos, new FutureTask<>(call::get)))
                .task();
        task.run(); // does nothing if another thread has started it
        return Blocking.result(task);
    }

    /** Discards all results, because an action has outdated them. */
    public void clear() {
        calls.clear();
    }
}
