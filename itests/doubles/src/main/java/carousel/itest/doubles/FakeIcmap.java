package carousel.itest.doubles;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** An in-memory map that logs each write. Listeners receive the changes of all keys, on the writer's thread. */
public final class FakeIcmap implements Icmap {
    public final TreeMap<String, CmapValue> keys = new TreeMap<>();

    /** The writes, as {@code key (type) = value}, {@code delete key} or {@code delete all prefix}. */
    public final List<String> log = new ArrayList<>();

    private final List<CmapListener> listeners = new ArrayList<>();

    /** Returns the number of open tracks. */
    public int listenerCount() {
        return listeners.size();
    }

    private void notifyListeners(
            CmapEvent.Kind kind, String key, @Nullable CmapValue value, @Nullable CmapValue before) {
        List.copyOf(listeners).forEach(listener -> listener.changed(new CmapEvent(kind, key, value, before)));
    }

    @Override
    public @Nullable CmapValue get(String key) {
        return keys.get(key);
    }

    @Override
    public void set(String key, CmapValue value) {
        log.add(key + " (" + value.type().shortName() + ") = " + value);
        CmapValue before = keys.put(key, value);
        if (!value.equals(before)) {
            notifyListeners(before == null ? CmapEvent.Kind.ADD : CmapEvent.Kind.MODIFY, key, value, before);
        }
    }

    @Override
    public void setAll(Map<String, CmapValue> values) {
        values.forEach(this::set);
    }

    @Override
    public boolean delete(String key) {
        log.add("delete " + key);
        return remove(key);
    }

    private boolean remove(String key) {
        CmapValue before = keys.remove(key);
        if (before != null) {
            notifyListeners(CmapEvent.Kind.DELETE, key, null, before);
        }
        return before != null;
    }

    @Override
    public void deleteAll(String prefix) {
        log.add("delete all " + prefix);
        entries(prefix).keySet().forEach(this::remove);
    }

    @Override
    public NavigableMap<String, CmapValue> entries(String prefix) {
        return new TreeMap<>(keys.subMap(prefix, prefix + Character.MAX_VALUE));
    }

    @Override
    public CmapTrack track(String key, Set<CmapEvent.Kind> kinds, Executor executor, CmapListener listener) {
        throw new UnsupportedOperationException("Only trackAll is supported.");
    }

    @Override
    public CmapTrack trackAll(String prefix, Set<CmapEvent.Kind> kinds, Executor executor, CmapListener listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }
}
