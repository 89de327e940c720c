package carousel.service.cmap.internal;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import carousel.api.internal.CmapRange;
import carousel.api.internal.SubsystemLog;
import carousel.common.log.Futures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;

/** The thread-safe registry of the statistics sources whose counters appear in the maps. */
final class Sources {
    private static final Logger LOG = SubsystemLog.of("CMAP");

    private final Executor background;
    private final LongSupplier nanoTime;

    /** Sorted by prefix, and therefore in the order of their keys. Replaced with the lock held. */
    private volatile List<SourceReader> readers = List.of();

    private final Trackers trackers = new Trackers();

    /** The subscription to each source that reports its own key changes. */
    private final Map<StatisticsSource, CmapTrack> announcing = new ConcurrentHashMap<>();

    /** @param background reads many keys, so that the event loop does not */
    Sources(Executor background, LongSupplier nanoTime) {
        this.background = background;
        this.nanoTime = nanoTime;
    }

    /** Returns the trackers of the statistics map. Its prefix trackers receive the changes that sources announce. */
    Trackers trackers() {
        return trackers;
    }

    synchronized void add(StatisticsSource source) {
        List<SourceReader> all = new ArrayList<>(readers);
        all.add(new SourceReader(source, background, nanoTime));
        all.sort(Comparator.comparing(reader -> reader.source().prefix()));
        readers = all;
        if (isAnnouncing(source)) {
            announcing.put(source, source.trackKeys(trackers::dispatchToPrefixes));
        }
    }

    static boolean isAnnouncing(StatisticsSource source) {
        return source.map() == CmapMap.STATS && source.announcesKeys();
    }

    /** Removes a source. If it reports its key changes, its remaining keys are reported as deleted. */
    synchronized void remove(StatisticsSource source) {
        readers = readers.stream()
                .filter(reader -> !reader.source().equals(source))
                .toList();
        CmapTrack track = announcing.remove(source);
        if (track != null) {
            Futures.logFailure(
                    new SourceReader(source, background, nanoTime).current().thenAccept(keys -> {
                        track.close();
                        keys.forEach((key, value) ->
                                trackers.dispatchToPrefixes(new CmapEvent(CmapEvent.Kind.DELETE, key, null, value)));
                    }),
                    LOG,
                    "Reporting deleted statistics keys");
        }
    }

    /** Returns whether any source may have keys with this prefix. */
    boolean mayHave(CmapMap map, String prefix) {
        CmapRange range = CmapRange.all(prefix);
        return readers.stream().anyMatch(reader -> overlaps(reader.source(), map, range));
    }

    private static boolean overlaps(StatisticsSource source, CmapMap map, CmapRange range) {
        return source.map() == map && range.overlaps(source.prefix());
    }

    /** Reads the current values of all keys with a prefix. */
    CompletableFuture<NavigableMap<String, CmapValue>> read(CmapMap map, String prefix) {
        return read(map, CmapRange.all(prefix), _ -> true, SourceReader::current);
    }

    /**
     * Reads a range, skipping sources that fail. Sources after the end of the range are not read.
     *
     * @param which selects the sources
     * @param allKeys chooses the reading of a source that can only return all its keys
     */
    CompletableFuture<NavigableMap<String, CmapValue>> read(
            CmapMap map,
            CmapRange range,
            Predicate<StatisticsSource> which,
            Function<SourceReader, CompletableFuture<NavigableMap<String, CmapValue>>> allKeys) {
        CompletableFuture<NavigableMap<String, CmapValue>> all = CompletableFuture.completedFuture(new TreeMap<>());
        for (SourceReader reader : readers) {
            if (overlaps(reader.source(), map, range) && which.test(reader.source())) {
                all = all.thenCompose(found -> found.size() == range.limit()
                        ? CompletableFuture.completedFuture(found)
                        : reader.read(range, allKeys).thenApply(more -> {
                            range.addTo(found, more);
                            return found;
                        }));
            }
        }
        return all;
    }

    /** Clears the statistics that have this name under {@code stats.clear.}, or all of them for {@code all}. */
    CompletableFuture<Void> clear(String name) {
        return CompletableFuture.allOf(readers.stream()
                .filter(reader -> isClearedBy(reader.source(), name))
                .map(SourceReader::clear)
                .toArray(CompletableFuture<?>[]::new));
    }

    private static boolean isClearedBy(StatisticsSource source, String name) {
        return source.map() == CmapMap.STATS
                && !source.clearName().isEmpty()
                && (name.equals("all") || name.equals(source.clearName()));
    }
}
