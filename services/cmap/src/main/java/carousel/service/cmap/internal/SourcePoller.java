package carousel.service.cmap.internal;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.internal.CmapRange;
import carousel.api.internal.SubsystemLog;
import carousel.common.log.Futures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Polls the tracked counters of one map and reports the differences, because their sources do not announce changes. A
 * poll reads each source once, however many trackers there are. As in Corosync, a modification event carries the new
 * value as its old value too. Thread-safe.
 */
final class SourcePoller {
    private static final Logger LOG = SubsystemLog.of("CMAP");

    private final CmapMap map;
    private final Sources sources;
    private final Trackers trackers;
    private final Executor pollScheduler;

    // Guarded by this.
    private final Map<String, Watch> keys = new HashMap<>();
    private final Map<String, Watch> prefixes = new HashMap<>();
    private boolean isScheduled;

    /** A key or prefix that has trackers. */
    private final class Watch {
        private final String key;
        private final boolean isPrefix;
        private final AtomicBoolean isReading = new AtomicBoolean();

        /** Guarded by the poller. */
        private int trackerCount;

        /** The result of the previous poll, or null before the first. */
        private volatile @Nullable NavigableMap<String, CmapValue> last;

        Watch(String key, boolean isPrefix) {
            this.key = key;
            this.isPrefix = isPrefix;
        }

        /** Polls, unless the previous poll is still pending. The first poll sets the baseline and reports nothing. */
        void poll(Function<SourceReader, CompletableFuture<NavigableMap<String, CmapValue>>> allKeys) {
            if (!isReading.compareAndSet(false, true)) {
                return;
            }
            CompletableFuture<NavigableMap<String, CmapValue>> reading = isPrefix
                    ? sources.read(map, CmapRange.all(key), source -> !Sources.isAnnouncing(source), allKeys)
                    : sources.read(map, CmapRange.first(key, 1), source -> key.startsWith(source.prefix()), allKeys);
            Futures.logFailureAtDebug(
                    reading.thenAccept(this::compare).whenComplete((_, _) -> isReading.set(false)),
                    LOG,
                    "Polling statistics");
        }

        private void compare(NavigableMap<String, CmapValue> now) {
            if (!isPrefix) {
                now.tailMap(key, false).clear();
            }
            NavigableMap<String, CmapValue> previous = last;
            last = now;
            if (previous == null) {
                return;
            }
            previous.forEach((name, before) -> {
                CmapValue value = now.get(name);
                if (value == null) {
                    report(new CmapEvent(CmapEvent.Kind.DELETE, name, null, before));
                } else if (!value.equals(before) && !(isPrefix && map == CmapMap.STATS)) {
                    report(new CmapEvent(CmapEvent.Kind.MODIFY, name, value, value));
                }
            });
            now.forEach((name, value) -> {
                if (!previous.containsKey(name)) {
                    report(new CmapEvent(CmapEvent.Kind.ADD, name, value, null));
                }
            });
        }

        private void report(CmapEvent event) {
            trackers.dispatchTo(key, isPrefix, event);
        }
    }

    /**
     * @param trackers the map's trackers, which receive the events
     * @param pollScheduler runs a task after the polling interval
     */
    SourcePoller(CmapMap map, Sources sources, Trackers trackers, Executor pollScheduler) {
        this.map = map;
        this.sources = sources;
        this.trackers = trackers;
        this.pollScheduler = pollScheduler;
    }

    /** Adds a tracker, and polls its key or prefix if that may be a counter. */
    CmapTrack track(String key, boolean isPrefix, Set<CmapEvent.Kind> kinds, Executor executor, CmapListener listener) {
        CmapTrack track = trackers.add(key, isPrefix, kinds, executor, listener);
        if (map == CmapMap.ICMAP && !sources.mayHave(map, key)) {
            return track;
        }
        Watch watch = acquire(key, isPrefix);
        if (watch.last == null) {
            watch.poll(SourceReader::recent);
        }
        return () -> {
            track.close();
            release(watch);
        };
    }

    private synchronized Watch acquire(String key, boolean isPrefix) {
        Watch watch = (isPrefix ? prefixes : keys).computeIfAbsent(key, _ -> new Watch(key, isPrefix));
        watch.trackerCount++;
        if (!isScheduled) {
            scheduleNextPoll();
        }
        return watch;
    }

    private synchronized void release(Watch watch) {
        if (--watch.trackerCount == 0) {
            (watch.isPrefix ? prefixes : keys).remove(watch.key);
        }
    }

    private synchronized void scheduleNextPoll() {
        isScheduled = !keys.isEmpty() || !prefixes.isEmpty();
        if (isScheduled) {
            pollScheduler.execute(this::poll);
        }
    }

    private synchronized List<Watch> watches() {
        List<Watch> all = new ArrayList<>(keys.values());
        all.addAll(prefixes.values());
        return all;
    }

    private void poll() {
        Map<SourceReader, CompletableFuture<NavigableMap<String, CmapValue>>> readings = new ConcurrentHashMap<>();
        try {
            for (Watch watch : watches()) {
                watch.poll(reader -> readings.computeIfAbsent(reader, SourceReader::current));
            }
        } finally {
            scheduleNextPoll();
        }
    }
}
