package carousel.service.cmap.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import carousel.api.internal.CmapRange;
import carousel.api.internal.OrderedStatistics;
import carousel.api.internal.SubsystemLog;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads one statistics source. Most sources can only return all their keys, while C clients request one key at a time.
 * A reading of a large source therefore serves further requests for a second. Thread-safe.
 */
final class SourceReader {
    /** A source with more keys is large. */
    static final int MAX_SMALL_KEYS = 256;

    static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = SubsystemLog.of("CMAP");

    private record Reading(CompletableFuture<NavigableMap<String, CmapValue>> entries, long startedNanos) {}

    private final StatisticsSource source;
    private final Executor background;
    private final LongSupplier nanoTime;
    private volatile boolean isLarge;
    private volatile @Nullable Reading latest;

    /** @param background reads a large source, so that the event loop does not */
    SourceReader(StatisticsSource source, Executor background, LongSupplier nanoTime) {
        this.source = source;
        this.background = background;
        this.nanoTime = nanoTime;
    }

    StatisticsSource source() {
        return source;
    }

    /** Reads all keys now. The result is empty if the source fails. Callers must not modify it. */
    CompletableFuture<NavigableMap<String, CmapValue>> current() {
        long startedNanos = nanoTime.getAsLong();
        CompletableFuture<NavigableMap<String, CmapValue>> entries = isLarge
                ? CompletableFuture.completedFuture(this).thenComposeAsync(SourceReader::read, background)
                : read();
        latest = new Reading(entries, startedNanos);
        return entries;
    }

    /** Returns all keys like {@link #current}, but from a recent reading if the source is large. */
    CompletableFuture<NavigableMap<String, CmapValue>> recent() {
        Reading reading = latest;
        return isLarge && reading != null && nanoTime.getAsLong() - reading.startedNanos() <= MAX_AGE_NANOS
                ? reading.entries()
                : current();
    }

    /** Reads a range. {@code allKeys} chooses the reading for a source that cannot select keys itself. */
    CompletableFuture<NavigableMap<String, CmapValue>> read(
            CmapRange range, Function<SourceReader, CompletableFuture<NavigableMap<String, CmapValue>>> allKeys) {
        if (!(source instanceof OrderedStatistics ordered)) {
            return allKeys.apply(this).thenApply(range::copyFrom);
        }
        NavigableMap<String, CmapValue> first =
                ordered.read(new CmapRange(range.prefix(), range.after(), Math.min(range.limit(), MAX_SMALL_KEYS + 1)));
        return first.size() <= MAX_SMALL_KEYS
                ? CompletableFuture.completedFuture(first)
                : CompletableFuture.supplyAsync(() -> ordered.read(range), background);
    }

    private CompletableFuture<NavigableMap<String, CmapValue>> read() {
        try {
            return source.read().toCompletableFuture().handle((entries, failure) -> {
                if (failure != null) {
                    LOG.debug("Cannot read the statistics with the prefix {}", source.prefix(), failure);
                    return new TreeMap<>();
                }
                isLarge = entries.size() > MAX_SMALL_KEYS;
                return new TreeMap<>(entries);
            });
        } catch (RuntimeException | LinkageError e) {
            LOG.error("Cannot read the statistics with the prefix {}", source.prefix(), e);
            return CompletableFuture.completedFuture(new TreeMap<>());
        }
    }

    CompletableFuture<Void> clear() {
        return source.clear().toCompletableFuture().thenRun(() -> latest = null);
    }
}
