package carousel.blocks;

import carousel.blocks.internal.objects.ObjectCommands;
import carousel.blocks.internal.objects.SharedState;
import java.util.concurrent.CompletableFuture;

/**
 * A named {@code long} that starts at 0 and overflows like an {@link java.util.concurrent.atomic.AtomicLong}.
 * Thread-safe, and cheap to create. All methods except {@link #getLocal} are linearizable; see {@link Coordinator} for
 * blocking and failures.
 */
public final class DistributedCounter {
    private final String table;
    private final String name;
    private final SharedObjects objects;

    DistributedCounter(String table, String name, SharedObjects objects) {
        this.table = table;
        this.name = name;
        this.objects = objects;
    }

    String table() {
        return table;
    }

    String name() {
        return name;
    }

    SharedObjects objects() {
        return objects;
    }

    /** Adds 1 and returns the new value. While the counter only rises, no two calls return the same value. */
    public long incrementAndGet() {
        return addAndGet(1);
    }

    /** Adds a number, which may be negative, and returns the new value. */
    public long addAndGet(long delta) {
        return add(delta).await();
    }

    /** Runs {@link #addAndGet} without blocking. */
    public CompletableFuture<Long> addAndGetAsync(long delta) {
        return add(delta).async();
    }

    private DeferredOperation<Long> add(long delta) {
        return objects.write(
                limit -> ObjectCommands.add(table, name, limit, delta),
                previous -> ObjectCommands.decodeCount(previous) + delta);
    }

    /** Sets the counter if it has the expected value, and returns whether it had. */
    public boolean compareAndSet(long expected, long value) {
        return replace(expected, value).await();
    }

    /** Runs {@link #compareAndSet} without blocking. */
    public CompletableFuture<Boolean> compareAndSetAsync(long expected, long value) {
        return replace(expected, value).async();
    }

    private DeferredOperation<Boolean> replace(long expected, long value) {
        return objects.write(
                limit -> ObjectCommands.put(
                        table,
                        name,
                        limit,
                        ObjectCommands.CONDITIONAL,
                        ObjectCommands.encodeCount(expected),
                        ObjectCommands.encodeCount(value)),
                previous -> ObjectCommands.decodeCount(previous) == expected);
    }

    /** Returns the current value. */
    public long get() {
        return objects.read(this::value).await();
    }

    /** Runs {@link #get} without blocking. */
    public CompletableFuture<Long> getAsync() {
        return objects.read(this::value).async();
    }

    /**
     * Returns this member's copy, which may be out of date. Does not block, and also works without a majority.
     *
     * @throws NotAppliedException if this member has never been available
     */
    public long getLocal() {
        return value(objects.localState());
    }

    private long value(SharedState state) {
        return ObjectCommands.decodeCount(state.table(table).get(name));
    }
}
