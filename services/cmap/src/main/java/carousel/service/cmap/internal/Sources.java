package carousel.service.cmap.internal;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import carousel.api.internal.SubsystemLog;
import carousel.common.log.Futures;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.slf4j.Logger;

/** The thread-safe registry of the statistics sources whose counters appear in the maps. */
final class Sources {
    private static final Logger LOG = SubsystemLog.of("CMAP");

    private final List<StatisticsSource> sources = new CopyOnWriteArrayList<>();

    /** The listeners for keys that sources report as added or deleted. */
    private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();

    /** The subscription to each source that reports its own key changes. */
    private final Map<StatisticsSource, CmapTrack> announcing = new ConcurrentHashMap<>();

    private record Subscriber(CmapMap map, String prefix, CmapListener listener) {}

    void add(StatisticsSource source) {
        sources.add(source);
        if (source.announcesKeys()) {
            announcing.put(source, source.trackKeys(event -> announced(source.map(), event)));
        }
    }

    /** Removes a source. If it reports its key changes, its remaining keys are reported as deleted. */
    void remove(StatisticsSource source) {
        sources.remove(source);
        CmapTrack track = announcing.remove(source);
        if (track != null) {
            Futures.logFailure(
                    read(source).thenAccept(keys -> {
                        track.close();
                        keys.forEach((key, value) ->
                                announced(source.map(), new CmapEvent(CmapEvent.Kind.DELETE, key, null, value)));
                    }),
                    LOG,
                    "Reporting deleted statistics keys");
        }
    }

    private void announced(CmapMap map, CmapEvent event) {
        for (Subscriber subscriber : subscribers) {
            if (subscriber.map() == map && event.key().startsWith(subscriber.prefix())) {
                subscriber.listener().changed(event);
            }
        }
    }

    /**
     * Subscribes to the key additions and deletions that sources report themselves.
     *
     * @param listener called on any thread; must not block
     */
    CmapTrack subscribe(CmapMap map, String prefix, CmapListener listener) {
        Subscriber subscriber = new Subscriber(map, prefix, listener);
        subscribers.add(subscriber);
        return () -> subscribers.remove(subscriber);
    }

    /** Returns whether the key falls under a source's prefix. The key need not exist. */
    boolean isLive(CmapMap map, String key) {
        return sources.stream().anyMatch(source -> source.map() == map && key.startsWith(source.prefix()));
    }

    /** Returns whether any source may have keys with this prefix. */
    boolean mayHave(CmapMap map, String prefix) {
        return sources.stream().anyMatch(source -> overlaps(source, map, prefix));
    }

    private static boolean overlaps(StatisticsSource source, CmapMap map, String prefix) {
        return source.map() == map
                && (prefix.startsWith(source.prefix()) || source.prefix().startsWith(prefix));
    }

    /** Reads the keys with a prefix, skipping sources that fail. */
    CompletableFuture<NavigableMap<String, CmapValue>> read(CmapMap map, String prefix) {
        return read(map, prefix, source -> true);
    }

    /** Reads the keys of the sources that must be polled because they do not report changes. */
    CompletableFuture<NavigableMap<String, CmapValue>> readUnannounced(CmapMap map, String prefix) {
        return read(map, prefix, source -> !source.announcesKeys());
    }

    private CompletableFuture<NavigableMap<String, CmapValue>> read(
            CmapMap map, String prefix, Predicate<StatisticsSource> which) {
        CompletableFuture<NavigableMap<String, CmapValue>> all = CompletableFuture.completedFuture(new TreeMap<>());
        for (StatisticsSource source : sources) {
            if (overlaps(source, map, prefix) && which.test(source)) {
                all = all.thenCombine(read(source), (entries, values) -> {
                    values.forEach((key, value) -> {
                        if (key.startsWith(prefix)) {
                            entries.put(key, value);
                        }
                    });
                    return entries;
                });
            }
        }
        return all;
    }

    private static CompletableFuture<Map<String, CmapValue>> read(StatisticsSource source) {
        try {
            return source.read().toCompletableFuture().exceptionally(failure -> {
                LOG.debug("Cannot read the statistics with the prefix {}", source.prefix(), failure);
                return Map.of();
            });
        } catch (RuntimeException | LinkageError e) {
            LOG.error("Cannot read the statistics with the prefix {}", source.prefix(), e);
            return CompletableFuture.completedFuture(Map.of());
        }
    }

    /** Clears the statistics that have this name under {@code stats.clear.}, or all of them for {@code all}. */
    CompletableFuture<Void> clear(String name) {
        return CompletableFuture.allOf(sources.stream()
                .filter(source -> source.map() == CmapMap.STATS
                        && !source.clearName().isEmpty()
                        && (name.equals("all") || name.equals(source.clearName())))
                .map(source -> source.clear().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }
}
