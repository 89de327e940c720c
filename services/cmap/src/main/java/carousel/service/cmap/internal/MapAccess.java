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
import carousel.api.config.ConfigurationException;
import carousel.api.internal.SubsystemLog;
import carousel.common.concurrent.SerialExecutor;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Implements client access to the maps: write protection, status codes, and keys that take effect immediately. */
final class MapAccess implements Cmap {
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

    /** Runs a task after the polling interval for counters. */
    private final Executor pollScheduler;

    MapAccess(KeyStore store, Sources sources, NodeAccess node, Executor threads, Executor pollScheduler) {
        this.store = store;
        this.sources = sources;
        this.node = node;
        this.threads = threads;
        this.pollScheduler = pollScheduler;
    }

    /** Runs a request, and returns an immediate rejection as a failed future instead of throwing it. */
    private <T> CompletableFuture<T> handle(Supplier<CompletableFuture<T>> request) {
        try {
            node.requireNode();
            return request.get();
        } catch (CorosyncException e) {
            return CompletableFuture.failedFuture(e);
        }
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
            return sources.read(map, key).thenApply(entries -> {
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
                return change(key, value);
            }
            store.set(key, value);
            return done();
        });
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
        return !key.equals(CANCEL_WAIT_FOR_ALL) && CONFIGURATION.stream().anyMatch(key::startsWith);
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
            store.adjust(key, step);
            return done();
        });
    }

    @Override
    public CompletableFuture<NavigableMap<String, CmapValue>> entries(CmapMap map, String prefix) {
        return handle(() -> sources.read(map, prefix).thenApply(live -> {
            NavigableMap<String, CmapValue> all = map == CmapMap.ICMAP ? store.entries(prefix) : new TreeMap<>();
            all.putAll(live);
            return all;
        }));
    }

    /** Tracks a key. Accepts any name, as Corosync does; an invalid name never produces an event. */
    @Override
    public CmapTrack track(CmapMap map, String key, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        node.requireNode();
        if (map == CmapMap.STATS || sources.isLive(map, key)) {
            return new SourcePoller(
                            key,
                            kinds,
                            () -> sources.read(map, key).thenApply(entries -> only(entries, key)),
                            listener,
                            pollScheduler)
                    .start();
        }
        return store.track(key, kinds, newListenerQueue(), listener);
    }

    private Executor newListenerQueue() {
        return new SerialExecutor(threads, failure -> LOG.error("A cmap listener failed", failure));
    }

    private static NavigableMap<String, CmapValue> only(NavigableMap<String, CmapValue> entries, String key) {
        return entries.subMap(key, true, key, true);
    }

    @Override
    public CmapTrack trackAll(CmapMap map, String prefix, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        node.requireNode();
        if (map == CmapMap.ICMAP) {
            return trackStoredAndLive(prefix, kinds, listener);
        }
        if (!kinds.contains(CmapEvent.Kind.ADD) || !kinds.contains(CmapEvent.Kind.DELETE)) {
            throw new CorosyncException(
                    CorosyncStatus.NOT_SUPPORTED,
                    "Tracking statistics by prefix requires both the ADD and the DELETE event.");
        }
        Executor serial = newListenerQueue();
        CmapListener inOrder = event -> serial.execute(() -> listener.changed(event));
        CmapTrack announced = sources.subscribe(map, prefix, inOrder);
        CmapTrack polled = new SourcePoller(
                        prefix,
                        Set.of(CmapEvent.Kind.ADD, CmapEvent.Kind.DELETE),
                        () -> sources.readUnannounced(map, prefix),
                        inOrder,
                        pollScheduler)
                .start();
        return () -> {
            announced.close();
            polled.close();
        };
    }

    private CmapTrack trackStoredAndLive(String prefix, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        Executor serial = newListenerQueue();
        CmapTrack stored = store.trackAll(prefix, kinds, serial, listener);
        if (!sources.mayHave(CmapMap.ICMAP, prefix)) {
            return stored;
        }
        CmapTrack live = new SourcePoller(
                        prefix,
                        kinds,
                        () -> sources.read(CmapMap.ICMAP, prefix),
                        event -> serial.execute(() -> listener.changed(event)),
                        pollScheduler)
                .start();
        return () -> {
            stored.close();
            live.close();
        };
    }
}
