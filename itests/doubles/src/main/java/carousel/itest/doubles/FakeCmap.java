package carousel.itest.doubles;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The two maps of a node, in memory. Listeners run on the thread that makes the change. A change made directly in
 * {@link #icmap} or {@link #stats} notifies no listener. Only opening and closing a track is thread-safe.
 */
public final class FakeCmap implements Cmap {
    public final NavigableMap<String, CmapValue> icmap = new TreeMap<>();
    public final NavigableMap<String, CmapValue> stats = new TreeMap<>();

    /** Writing these keys fails with ACCESS. All others are writable, in both maps. */
    public final Set<String> readOnlyKeys = new HashSet<>();

    /** The key of each call of {@link #set}, {@link #delete} and {@link #adjust}, including those that failed. */
    public final List<String> written = new ArrayList<>();

    /** Released when the first track is opened. */
    public final CountDownLatch tracked = new CountDownLatch(1);

    /** {@link #entries} takes its snapshot immediately, but returns it only when this future completes. */
    public CompletableFuture<Void> iterationDelay = CompletableFuture.completedFuture(null);

    /** While this is false, all futures fail with LIBRARY. */
    public boolean isNodeRunning = true;

    private record Track(CmapMap map, Predicate<String> keys, Set<CmapEvent.Kind> kinds, CmapListener listener) {}

    private final List<Track> tracks = new CopyOnWriteArrayList<>();

    /** Sets a key as the node itself would. A key that starts with {@code stats.} goes to the statistics map. */
    public FakeCmap with(String key, CmapValue value) {
        put(mapOf(key), key, value);
        return this;
    }

    /** Deletes a key as the node itself would. */
    public void without(String key) {
        remove(mapOf(key), key);
    }

    /** Returns whether any track is open. */
    public boolean isTracked() {
        return !tracks.isEmpty();
    }

    /** Passes an event to the matching tracks, without changing the map. */
    public void publish(CmapMap map, CmapEvent event) {
        for (Track track : tracks) {
            if (track.map() == map
                    && track.keys().test(event.key())
                    && track.kinds().contains(event.kind())) {
                track.listener().changed(event);
            }
        }
    }

    @Override
    public CompletableFuture<CmapValue> get(CmapMap map, String key) {
        return respond(() -> existing(map, key));
    }

    @Override
    public CompletableFuture<CmapValue> get(CmapMap map, String key, CmapType type) {
        return respond(() -> {
            CmapValue value = existing(map, key);
            if (value.type() != type) {
                throw new CorosyncException(CorosyncStatus.INVALID_PARAM, key + " has another type.");
            }
            return value;
        });
    }

    @Override
    public CompletableFuture<Void> set(CmapMap map, String key, CmapValue value) {
        return write(key, () -> put(map, key, value));
    }

    @Override
    public CompletableFuture<Void> delete(CmapMap map, String key) {
        return write(key, () -> {
            existing(map, key);
            remove(map, key);
        });
    }

    /** Records the call and leaves the value unchanged. */
    @Override
    public CompletableFuture<Void> adjust(CmapMap map, String key, int step) {
        return write(key, () -> {});
    }

    @Override
    public CompletableFuture<NavigableMap<String, CmapValue>> entries(CmapMap map, String prefix) {
        NavigableMap<String, CmapValue> found = new TreeMap<>(keys(map));
        found.keySet().removeIf(key -> !key.startsWith(prefix));
        return iterationDelay.thenCompose(over -> respond(() -> found));
    }

    @Override
    public CmapTrack track(CmapMap map, String key, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        return open(new Track(map, key::equals, kinds, listener));
    }

    @Override
    public CmapTrack trackAll(CmapMap map, String prefix, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        return open(new Track(map, key -> key.startsWith(prefix), kinds, listener));
    }

    private CmapTrack open(Track track) {
        tracks.add(track);
        tracked.countDown();
        return () -> tracks.remove(track);
    }

    private static CmapMap mapOf(String key) {
        return key.startsWith("stats.") ? CmapMap.STATS : CmapMap.ICMAP;
    }

    private NavigableMap<String, CmapValue> keys(CmapMap map) {
        return map == CmapMap.STATS ? stats : icmap;
    }

    private CmapValue existing(CmapMap map, String key) {
        CmapValue value = keys(map).get(key);
        if (value == null) {
            throw new CorosyncException(CorosyncStatus.NOT_EXIST, key + " does not exist.");
        }
        return value;
    }

    private void put(CmapMap map, String key, CmapValue value) {
        CmapValue old = keys(map).put(key, value);
        if (!value.equals(old)) {
            publish(map, new CmapEvent(old == null ? CmapEvent.Kind.ADD : CmapEvent.Kind.MODIFY, key, value, old));
        }
    }

    private void remove(CmapMap map, String key) {
        CmapValue old = keys(map).remove(key);
        if (old != null) {
            publish(map, new CmapEvent(CmapEvent.Kind.DELETE, key, null, old));
        }
    }

    private CompletableFuture<Void> write(String key, Runnable change) {
        written.add(key);
        return CompletableFuture.allOf(respond(() -> {
            if (readOnlyKeys.contains(key)) {
                throw new CorosyncException(CorosyncStatus.ACCESS, key + " is read-only.");
            }
            change.run();
            return key;
        }));
    }

    private <T> CompletableFuture<T> respond(Supplier<T> operation) {
        if (!isNodeRunning) {
            return CompletableFuture.failedFuture(new CorosyncException(CorosyncStatus.LIBRARY, "No node runs."));
        }
        try {
            return CompletableFuture.completedFuture(operation.get());
        } catch (CorosyncException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
