package carousel.blocks.internal.callbacks;

import carousel.blocks.Limits;
import carousel.blocks.internal.objects.Tree;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the changes of one map to one listener, on the application's executor. Add it to {@link MapWatches} to
 * start it. Thread-safe; no method blocks.
 *
 * <p>Changes are queued one by one, up to a limit. Beyond it, the queue ends with two versions of the map, and the
 * listener later receives their differences. The memory that a blocked listener holds therefore does not grow with the
 * number of changes, and the listener still arrives at the current entries.
 */
public final class MapWatch<V> {
    private static final Logger LOG = LoggerFactory.getLogger(MapWatch.class);
    private static final int EVENT_OVERHEAD_BYTES = 256;

    /** Receives the changes. The values belong to the state and must not be modified. */
    @FunctionalInterface
    public interface Receiver<V> {
        void changed(String key, @Nullable V previous, @Nullable V value);
    }

    private record Change<V>(
            String key, @Nullable V previous, @Nullable V value) {}

    private final String description;
    private final String prefix;
    private final ToIntFunction<V> valueBytes;
    private final Receiver<V> receiver;
    private final Callbacks callbacks;
    private final Executor calls;
    private volatile boolean isClosed;

    // All guarded by this.
    /** If the queue ends with a comparison, the version that it leads to. Further changes only replace this. */
    private @Nullable Tree<V> mergedVersion;

    private long backlogBytes;

    /** @param valueBytes returns the approximate size of a value */
    public MapWatch(
            String mapName, String prefix, ToIntFunction<V> valueBytes, Receiver<V> receiver, Callbacks callbacks) {
        description = "listener of the map " + mapName;
        this.prefix = prefix;
        this.valueBytes = valueBytes;
        this.receiver = receiver;
        this.callbacks = callbacks;
        calls = callbacks.newApplicationQueue();
    }

    String prefix() {
        return prefix;
    }

    /** Reports the present entries. */
    void start(Tree<V> initial) {
        calls.execute(() -> reportDifferences(Tree.empty(), initial));
    }

    /** Reports a version that differs in at most these keys with the prefix. The keys are distinct. */
    synchronized void entriesChanged(Tree<V> before, Tree<V> after, Collection<String> keys) {
        if (mergedVersion != null) {
            mergedVersion = after;
            return;
        }
        List<Change<V>> changes = new ArrayList<>(keys.size());
        long bytes = 0;
        for (String key : keys) {
            V previous = before.get(key);
            V value = after.get(key);
            if (!Objects.deepEquals(previous, value)) {
                changes.add(new Change<>(key, previous, value));
                bytes += EVENT_OVERHEAD_BYTES + 2L * key.length() + length(previous) + length(value);
            }
        }
        if (!changes.isEmpty()) {
            enqueue(before, after, changes, bytes);
        }
    }

    /** Queues all changes of one version or none, because a merge starts from a whole version and would repeat some. */
    private void enqueue(Tree<V> before, Tree<V> after, List<Change<V>> changes, long bytes) {
        if (backlogBytes + bytes > Limits.MAX_LISTENER_BACKLOG_BYTES) {
            LOG.warn("The {} is blocked or slow. It will receive only the latest value of each key", description);
            replaced(before, after);
            return;
        }
        backlogBytes += bytes;
        calls.execute(() -> {
            dequeued(bytes);
            changes.forEach(change -> report(change.key(), change.previous(), change.value()));
        });
    }

    private int length(@Nullable V value) {
        return value == null ? 0 : valueBytes.applyAsInt(value);
    }

    private synchronized void dequeued(long bytes) {
        backlogBytes -= bytes;
    }

    /** Reports a version that may differ in any key. */
    synchronized void replaced(Tree<V> before, Tree<V> after) {
        boolean isMerging = mergedVersion != null;
        mergedVersion = after;
        if (!isMerging) {
            calls.execute(() -> reportMerged(before));
        }
    }

    private void reportMerged(Tree<V> before) {
        Tree<V> after;
        synchronized (this) {
            after = mergedVersion;
            mergedVersion = null;
        }
        if (after != null) {
            reportDifferences(before, after);
        }
    }

    /** Reports the keys that differ, in ascending order. */
    private void reportDifferences(Tree<V> before, Tree<V> after) {
        Iterator<Map.Entry<String, V>> oldEntries = before.entries(prefix).iterator();
        Map.Entry<String, V> old = next(oldEntries);
        for (Map.Entry<String, V> entry : after.entries(prefix)) {
            for (; old != null && old.getKey().compareTo(entry.getKey()) < 0; old = next(oldEntries)) {
                report(old.getKey(), old.getValue(), null);
            }
            V previous = null;
            if (old != null && old.getKey().equals(entry.getKey())) {
                previous = old.getValue();
                old = next(oldEntries);
            }
            if (!Objects.deepEquals(previous, entry.getValue())) {
                report(entry.getKey(), previous, entry.getValue());
            }
        }
        for (; old != null; old = next(oldEntries)) {
            report(old.getKey(), old.getValue(), null);
        }
    }

    private static <T> @Nullable T next(Iterator<T> entries) {
        return entries.hasNext() ? entries.next() : null;
    }

    private void report(String key, @Nullable V previous, @Nullable V value) {
        if (!isClosed) {
            callbacks.callListener(description, () -> receiver.changed(key, previous, value));
        }
    }

    /** Calls the listener after it has received the changes so far, unless the watch is closed by then. */
    public void afterQueuedChanges(Runnable call) {
        calls.execute(() -> {
            if (!isClosed) {
                callbacks.callListener(description, call);
            }
        });
    }

    /** Discards the queued changes. */
    synchronized void close() {
        isClosed = true;
        mergedVersion = null;
    }
}
