package carousel.service.cmap.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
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
    /** Guarded by this. */
    private final TreeMap<String, CmapValue> values = new TreeMap<>();

    private final Trackers trackers = new Trackers();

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
        List.copyOf(below(prefix).keySet()).forEach(this::remove);
    }

    @Override
    public synchronized NavigableMap<String, CmapValue> entries(String prefix) {
        return new TreeMap<>(below(prefix));
    }

    private NavigableMap<String, CmapValue> below(String prefix) {
        return values.subMap(prefix, true, prefix + Character.MAX_VALUE, false);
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
