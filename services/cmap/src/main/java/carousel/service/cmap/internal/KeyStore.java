package carousel.service.cmap.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.internal.CmapRange;
import java.util.EnumSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/**
 * Stores the keys. Keys are ASCII, so character order equals byte order. Events are dispatched with the lock held, so
 * trackers see changes in order, whichever threads make them.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {Icmap.class, KeyStore.class})
public final class KeyStore implements Icmap {
    /** The number of keys that a copy reads before it lets other threads, such as the event loop, use the map. */
    static final int KEYS_PER_STEP = 1024;

    /** Guarded by this. */
    private final TreeMap<String, CmapValue> values = new TreeMap<>();

    private final Trackers trackers = new Trackers();

    /** The estimated heap of all keys and values. Guarded by this. */
    private long storedBytes;

    Trackers trackers() {
        return trackers;
    }

    /** Sets a client's key, unless that exceeds a limit. */
    synchronized void set(String key, CmapValue value, CmapLimits limits) {
        requireCapacity(key, value, limits);
        put(key, value);
    }

    /** Rejects a client's write that exceeds a limit. A write that needs no more memory fits even into a full map. */
    synchronized void requireCapacity(String key, CmapValue value, CmapLimits limits) {
        trackers.requireCapacity(key, limits.eventBytes());
        long growthBytes = CmapLimits.sizeBytes(key, value) - CmapLimits.sizeBytes(key, values.get(key));
        long maxBytes = limits.storedBytes(key);
        if (growthBytes > 0 && storedBytes + growthBytes > maxBytes) {
            throw new CorosyncException(
                    CorosyncStatus.TOO_BIG,
                    "The cmap keys use " + (storedBytes >> 10) + " KiB, and " + key + " would exceed the limit of "
                            + (maxBytes >> 10) + " KiB. Delete keys, or raise -Xmx in jvm.options.");
        }
    }

    @Override
    public synchronized @Nullable CmapValue get(String key) {
        KeyValidation.check(key);
        return values.get(key);
    }

    @Override
    public synchronized void set(String key, CmapValue value) {
        KeyValidation.check(key, value);
        put(key, value);
    }

    @Override
    public synchronized void setAll(Map<String, CmapValue> newValues) {
        newValues.forEach(KeyValidation::check);
        new TreeMap<>(newValues).forEach(this::put);
    }

    private void put(String key, CmapValue value) {
        CmapValue before = values.put(key, value);
        storedBytes += CmapLimits.sizeBytes(key, value) - CmapLimits.sizeBytes(key, before);
        if (before == null) {
            trackers.dispatch(new CmapEvent(CmapEvent.Kind.ADD, key, value, null));
        } else if (!before.equals(value)) {
            trackers.dispatch(new CmapEvent(CmapEvent.Kind.MODIFY, key, value, before));
        }
    }

    @Override
    public synchronized boolean delete(String key) {
        KeyValidation.check(key);
        return remove(key);
    }

    private boolean remove(String key) {
        CmapValue before = values.remove(key);
        storedBytes -= CmapLimits.sizeBytes(key, before);
        if (before != null) {
            trackers.dispatch(new CmapEvent(CmapEvent.Kind.DELETE, key, null, before));
        }
        return before != null;
    }

    @Override
    public synchronized void deleteAll(String prefix) {
        if (prefix.isEmpty()) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "The prefix of keys to delete is empty, expected at least one character.");
        }
        page(CmapRange.all(prefix)).keySet().forEach(this::remove);
    }

    synchronized NavigableMap<String, CmapValue> page(CmapRange range) {
        return range.copyFrom(values);
    }

    @Override
    public NavigableMap<String, CmapValue> entries(String prefix) {
        NavigableMap<String, CmapValue> first = page(CmapRange.first(prefix, KEYS_PER_STEP));
        return first.size() < KEYS_PER_STEP ? first : copyInSteps(prefix);
    }

    /** Copies many keys without holding the lock for long. Applying the changes made meanwhile makes it a snapshot. */
    private NavigableMap<String, CmapValue> copyInSteps(String prefix) {
        Set<String> changed = ConcurrentHashMap.newKeySet();
        NavigableMap<String, CmapValue> copy = new TreeMap<>();
        try (CmapTrack _ = trackers.add(
                prefix, true, EnumSet.allOf(CmapEvent.Kind.class), Runnable::run, event -> changed.add(event.key()))) {
            NavigableMap<String, CmapValue> step = page(CmapRange.first(prefix, KEYS_PER_STEP));
            while (!step.isEmpty()) {
                copy.putAll(step);
                step = page(new CmapRange(prefix, step.lastKey(), KEYS_PER_STEP));
            }
            synchronized (this) {
                changed.forEach(key -> copy.compute(key, (_, _) -> values.get(key)));
            }
        }
        return copy;
    }

    /** Adds 1 or -1 to an integer, wrapping around at the limits of its type. */
    synchronized void adjust(String key, int step) {
        CmapValue before = get(key);
        if (before == null) {
            throw new CorosyncException(CorosyncStatus.NOT_EXIST, "There is no key " + key + ".");
        }
        put(key, Numbers.adjusted(key, before, step));
    }

    @Override
    public CmapTrack track(String key, Set<CmapEvent.Kind> kinds, Executor executor, CmapListener listener) {
        return trackers.add(key, false, kinds, executor, listener);
    }

    @Override
    public CmapTrack trackAll(String prefix, Set<CmapEvent.Kind> kinds, Executor executor, CmapListener listener) {
        return trackers.add(prefix, true, kinds, executor, listener);
    }
}
