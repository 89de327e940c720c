package carousel.service.satellite.internal;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** One store for both maps that allows everything. It records the written keys and can delay iterations. */
final class StoredCmap implements Cmap {
    final NavigableMap<String, CmapValue> keys = new TreeMap<>();
    final List<String> written = new ArrayList<>();
    CompletableFuture<Void> iterationDelay = CompletableFuture.completedFuture(null);

    private final List<CmapListener> listeners = new ArrayList<>();

    @Override
    public CompletableFuture<CmapValue> get(CmapMap map, String key) {
        return CompletableFuture.completedFuture(Objects.requireNonNull(keys.get(key)));
    }

    @Override
    public CompletableFuture<CmapValue> get(CmapMap map, String key, CmapType type) {
        return get(map, key);
    }

    @Override
    public CompletableFuture<Void> set(CmapMap map, String key, CmapValue value) {
        keys.put(key, value);
        listeners.forEach(listener -> listener.changed(new CmapEvent(CmapEvent.Kind.ADD, key, value, null)));
        return adjust(map, key, 0);
    }

    @Override
    public CompletableFuture<Void> delete(CmapMap map, String key) {
        keys.remove(key);
        return adjust(map, key, 0);
    }

    @Override
    public CompletableFuture<Void> adjust(CmapMap map, String key, int step) {
        written.add(key);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<NavigableMap<String, CmapValue>> entries(CmapMap map, String prefix) {
        NavigableMap<String, CmapValue> found = new TreeMap<>(keys);
        found.keySet().removeIf(key -> !key.startsWith(prefix));
        return iterationDelay.thenApply(over -> found);
    }

    @Override
    public CmapTrack track(CmapMap map, String key, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        return trackAll(map, key, kinds, listener);
    }

    @Override
    public CmapTrack trackAll(CmapMap map, String prefix, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        CmapListener filtered = event -> {
            if (event.key().startsWith(prefix)) {
                listener.changed(event);
            }
        };
        listeners.add(filtered);
        return () -> listeners.remove(filtered);
    }
}
