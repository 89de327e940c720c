package carousel.service.cmap.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.StatisticsSource;
import carousel.api.config.ConfigurationException;
import carousel.api.internal.CmapRange;
import carousel.api.internal.DirectCmap;
import carousel.api.internal.SubsystemLog;
import carousel.common.concurrent.SerialExecutor;
import carousel.common.log.LogLimiter;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Implements client access to the maps: write protection, status codes, and keys that take effect immediately. */
final class MapAccess implements Cmap, DirectCmap {
    private static final Logger LOG = SubsystemLog.of("CMAP");
    private static final String CLEAR = "stats.clear.";
    private static final Set<String> CLEAR_NAMES = Set.of("knet", "ipc", "totem", "schedmiss", "all");

    /** Prefixes of the keys that change the running configuration when set. */
    private static final List<String> CONFIGURATION = List.of("totem.", "quorum.", "logging.");

    /** This key triggers a one-time action. It is not a setting, although it starts with "quorum.". */
    private static final String CANCEL_WAIT_FOR_ALL = "quorum.cancel_wait_for_all";

    private final KeyStore store;
    private final Sources sources;
    private final NodeAccess node;

    /** Runs the listeners. */
    private final Executor threads;

    /** Copies many keys, one request at a time, so that concurrent requests cannot fill the heap. */
    private final Executor copies;

    private final CmapLimits limits;
    private final SourcePoller icmapPoller;
    private final SourcePoller statisticsPoller;
    private final AtomicInteger queuedTrackers = new AtomicInteger();

    /** Guarded by itself. */
    private final LogLimiter rejections = LogLimiter.every(Duration.ofSeconds(10));

    /** @param pollScheduler runs a task after the polling interval for counters */
    MapAccess(
            KeyStore store,
            Sources sources,
            NodeAccess node,
            CmapLimits limits,
            Executor threads,
            Executor pollScheduler) {
        this.store = store;
        this.sources = sources;
        this.node = node;
        this.limits = limits;
        this.threads = threads;
        copies = new SerialExecutor(threads, failure -> LOG.error("Copying cmap keys failed", failure));
        icmapPoller = new SourcePoller(CmapMap.ICMAP, sources, store.trackers(), pollScheduler);
        statisticsPoller = new SourcePoller(CmapMap.STATS, sources, sources.trackers(), pollScheduler);
    }

    /** Runs a request, and returns an immediate rejection as a failed future instead of throwing it. */
    private <T> CompletableFuture<T> handle(Supplier<CompletableFuture<T>> request) {
        try {
            node.requireNode();
            return request.get();
        } catch (CorosyncException e) {
            return CompletableFuture.failedFuture(logIfLimit(e));
        }
    }

    /** Logs that a limit was reached, because a C client receives only the status. */
    private CorosyncException logIfLimit(CorosyncException rejection) {
        if (rejection.status() == CorosyncStatus.TOO_BIG || rejection.status() == CorosyncStatus.TRY_AGAIN) {
            synchronized (rejections) {
                if (rejections.tryAcquire(System.nanoTime())) {
                    LOG.warn("Rejected a cmap request: {}{}", rejection.getMessage(), rejections.takeSuffix());
                }
            }
        }
        return rejection;
    }

    private static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<CmapValue> get(CmapMap map, String key) {
        return handle(() -> {
            KeyValidation.check(key);
            CmapValue stored = map == CmapMap.ICMAP ? store.get(key) : null;
            if (stored != null) {
                return CompletableFuture.completedFuture(stored);
            }
            return sources.read(
                            map,
                            CmapRange.first(key, 1),
                            source -> key.startsWith(source.prefix()),
                            SourceReader::recent)
                    .thenApply(entries -> {
                        CmapValue value = entries.get(key);
                        if (value == null) {
                            throw missing(key);
                        }
                        return value;
                    });
        });
    }

    private static CorosyncException missing(String key) {
        return new CorosyncException(CorosyncStatus.NOT_EXIST, "There is no key " + key + ".");
    }

    @Override
    public CompletableFuture<CmapValue> get(CmapMap map, String key, CmapType type) {
        return get(map, key).thenApply(value -> {
            if (value.type() != type) {
                throw new CorosyncException(
                        CorosyncStatus.INVALID_PARAM,
                        "The value of " + key + " is of type " + value.type().shortName() + ", expected "
                                + type.shortName() + ".");
            }
            return value;
        });
    }

    @Override
    public CompletableFuture<Void> set(CmapMap map, String key, CmapValue value) {
        return handle(() -> {
            if (map == CmapMap.STATS) {
                return clear(key);
            }
            KeyValidation.check(key, value);
            WriteProtectedKeys.check(key);
            if (isConfiguration(key)) {
                store.requireCapacity(key, value, limits);
                requireCapacityInSection(key);
                return change(key, value);
            }
            store.set(key, value, limits);
            return done();
        });
    }

    private void requireCapacityInSection(String key) {
        String section = key.substring(0, key.indexOf('.') + 1);
        int max = CmapLimits.MAX_SECTION_KEYS;
        if (store.get(key) == null && store.page(CmapRange.first(section, max)).size() == max) {
            throw new CorosyncException(
                    CorosyncStatus.TOO_BIG,
                    "Cannot add " + key + ", because the limit of " + max + " settings that start with \"" + section
                            + "\" is reached. Give an application's keys a prefix of their own.");
        }
    }

    private CompletableFuture<Void> clear(String key) {
        if (!key.startsWith(CLEAR)) {
            throw new CorosyncException(
                    CorosyncStatus.ACCESS,
                    "The key " + key + " cannot be written. The stats map"
                            + " is read-only, except for the keys that clear statistics.");
        }
        String name = key.substring(CLEAR.length());
        if (!CLEAR_NAMES.contains(name)) {
            throw new CorosyncException(
                    CorosyncStatus.NOT_SUPPORTED,
                    "There are no statistics \"" + name + "\" to clear, expected knet, ipc, totem, schedmiss or all.");
        }
        return sources.clear(name);
    }

    private static boolean isConfiguration(String key) {
        return !key.equals(CANCEL_WAIT_FOR_ALL) && KeyValidation.hasPrefix(key, CONFIGURATION);
    }

    /** Asks the node to change a setting. The store is updated when the node reports the new configuration. */
    private CompletableFuture<Void> change(String key, @Nullable CmapValue value) {
        return node.queryAsync(control -> control.change(key, value)).handle((plan, failure) -> {
            if (failure instanceof ConfigurationException invalid) {
                invalid.problems().forEach(problem -> LOG.warn("Rejected a change of the key {}: {}", key, problem));
                throw new CorosyncException(
                        CorosyncStatus.INVALID_PARAM, "Cannot change " + key + ": " + invalid.getMessage());
            }
            if (failure != null) {
                throw new CompletionException(failure);
            }
            return null;
        });
    }

    @Override
    public CompletableFuture<Void> delete(CmapMap map, String key) {
        return handle(() -> {
            if (map == CmapMap.STATS) {
                throw writeOnly(key, "deleted");
            }
            KeyValidation.check(key);
            WriteProtectedKeys.check(key);
            if (store.get(key) == null) {
                throw missing(key);
            }
            if (isConfiguration(key)) {
                // Also delete the key from the store, because the configuration change does not remove keys that the
                // node itself has published.
                return change(key, null).thenRun(() -> store.delete(key));
            }
            store.trackers().requireCapacity(key, limits.eventBytes());
            if (!store.delete(key)) {
                throw missing(key); // deleted concurrently
            }
            return done();
        });
    }

    /**
     * Returns the error for an attempt to modify a statistics key. The only allowed modification is to set {@code
     * stats.clear.*} (ipc-wire 7).
     */
    private static CorosyncException writeOnly(String key, String operation) {
        return new CorosyncException(
                key.startsWith(CLEAR) ? CorosyncStatus.NOT_SUPPORTED : CorosyncStatus.ACCESS,
                "The statistics key " + key + " cannot be " + operation + ".");
    }

    @Override
    public CompletableFuture<Void> adjust(CmapMap map, String key, int step) {
        return handle(() -> {
            if (map == CmapMap.STATS) {
                throw writeOnly(key, "incremented or decremented");
            }
            KeyValidation.check(key);
            WriteProtectedKeys.check(key);
            CmapValue before = store.get(key);
            if (before == null) {
                throw missing(key);
            }
            if (isConfiguration(key)) {
                return change(key, Numbers.adjusted(key, before, step));
            }
            store.trackers().requireCapacity(key, limits.eventBytes());
            store.adjust(key, step);
            return done();
        });
    }

    @Override
    public CompletableFuture<NavigableMap<String, CmapValue>> entries(CmapMap map, String prefix) {
        return handle(() -> sources.read(map, prefix).thenCompose(live -> {
            NavigableMap<String, CmapValue> first = stored(map, CmapRange.first(prefix, KeyStore.KEYS_PER_STEP));
            if (first.size() < KeyStore.KEYS_PER_STEP) {
                return CompletableFuture.completedFuture(merge(first, live));
            }
            return CompletableFuture.supplyAsync(() -> merge(store.entries(prefix), live), copies)
                    .thenApplyAsync(all -> all, threads); // A caller's callback must not delay the next copy.
        }));
    }

    private NavigableMap<String, CmapValue> stored(CmapMap map, CmapRange range) {
        return map == CmapMap.ICMAP ? store.page(range) : new TreeMap<>();
    }

    private static NavigableMap<String, CmapValue> merge(
            NavigableMap<String, CmapValue> stored, NavigableMap<String, CmapValue> live) {
        stored.putAll(live);
        return stored;
    }

    @Override
    public CompletableFuture<NavigableMap<String, CmapValue>> page(CmapMap map, CmapRange range) {
        return handle(() -> {
            NavigableMap<String, CmapValue> stored = stored(map, range);
            Predicate<StatisticsSource> startsInPage =
                    source -> stored.size() < range.limit() || source.prefix().compareTo(stored.lastKey()) <= 0;
            return sources.read(map, range, startsInPage, SourceReader::recent)
                    .thenApply(live -> live.isEmpty() ? stored : range.copyFrom(merge(stored, live)));
        });
    }

    /** Tracks a key. Accepts any name, as Corosync does; an invalid name never produces an event. */
    @Override
    public CmapTrack track(CmapMap map, String key, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        return trackWithQueue(map, key, false, kinds, listener);
    }

    @Override
    public CmapTrack trackAll(CmapMap map, String prefix, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        return trackWithQueue(map, prefix, true, kinds, listener);
    }

    @Override
    public CmapTrack trackDirectly(
            CmapMap map, String key, boolean isPrefix, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        return addTracker(map, key, isPrefix, kinds, Runnable::run, listener);
    }

    private CmapTrack trackWithQueue(
            CmapMap map, String key, boolean isPrefix, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        Executor queue = new SerialExecutor(threads, failure -> LOG.error("A cmap listener failed", failure));
        CmapTrack track = addTracker(map, key, isPrefix, kinds, queue, listener);
        CmapTrack counted = () -> {
            track.close();
            queuedTrackers.decrementAndGet();
        };
        if (queuedTrackers.incrementAndGet() > limits.trackers()) {
            counted.close();
            throw logIfLimit(new CorosyncException(
                    CorosyncStatus.TOO_BIG,
                    "Java clients and satellites have reached the limit of " + limits.trackers()
                            + " cmap trackers. Close trackers, track a prefix, or raise -Xmx in jvm.options."));
        }
        return counted;
    }

    private CmapTrack addTracker(
            CmapMap map,
            String key,
            boolean isPrefix,
            Set<CmapEvent.Kind> kinds,
            Executor executor,
            CmapListener listener) {
        node.requireNode();
        if (map == CmapMap.ICMAP) {
            return icmapPoller.track(key, isPrefix, kinds, executor, listener);
        }
        if (isPrefix && !(kinds.contains(CmapEvent.Kind.ADD) && kinds.contains(CmapEvent.Kind.DELETE))) {
            throw new CorosyncException(
                    CorosyncStatus.NOT_SUPPORTED,
                    "Tracking statistics by prefix requires both the ADD and the DELETE event.");
        }
        return statisticsPoller.track(key, isPrefix, kinds, executor, listener);
    }
}
