package carousel.satellite.internal;

import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.common.log.Futures;
import carousel.satellite.link.Call;
import carousel.satellite.link.Result;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers what the satellite's clients have written to cmap, because each parent has a map of its own. The keys below
 * {@code satellite.NODEID.} are copied to every new parent. Any other key is shared with the parent's clients, so it is
 * written only where it still has a value that the satellite has replaced. Use it on the event loop only.
 */
final class WrittenKeys {
    static final int MAX_KEYS = 1024;

    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /** Stays well below the parent's limit of pending requests. */
    private static final int BATCH_KEYS = 256;

    /** These keys control the parent on which they are set, and must not spread to other parents. */
    private static final List<String> SETTINGS =
            List.of("totem.", "quorum.", "logging.", "nodelist.", "uidgid.", "maglev.", "runtime.", "config.");

    private static final class Key {
        /** The value that the satellite has left on each parent. */
        final Map<Integer, Optional<CmapValue>> copies = new HashMap<>();

        /** The number of writes to each parent that are pending, or whose result was lost with the connection. */
        final Map<Integer, Integer> unconfirmed = new HashMap<>();

        /** The value before the first write. Parents that have the same configuration have it too. */
        Optional<CmapValue> original = Optional.empty();

        @Nullable
        CmapValue latest;

        /** The number of the request that gave {@link #latest}, or 0 if none has succeeded. */
        long number;

        int lastParentId;
    }

    private final ParentLink parent;
    private final ParentKeys parentKeys;

    /** In the order of the last write. */
    private final Map<String, Key> keys = new LinkedHashMap<>();

    /** The values that clients have read on each parent since their last write, in the order of the last read. */
    private final Map<String, Map<Integer, Optional<CmapValue>>> seen = new LinkedHashMap<>();

    private long lastNumber;
    private boolean hasAdopted;

    WrittenKeys(ParentLink parent) {
        this.parent = parent;
        parentKeys = new ParentKeys(parent);
    }

    /** Sends a client's request to the parent, and learns from the response. */
    CompletableFuture<Result> request(Call call) {
        if (call instanceof Call.Put put && isRemembered(put.map(), put.key())) {
            return writeForClient(put.key(), put);
        }
        if (call instanceof Call.Adjust adjust && isRemembered(adjust.map(), adjust.key())) {
            return writeForClient(adjust.key(), adjust);
        }
        int parentId = parent.parentId();
        boolean isGet = call instanceof Call.Get get && get.map() == CmapMap.ICMAP;
        return (isGet ? read((Call.Get) call) : parent.request(call)).thenApply(result -> {
            if (isGet && result instanceof Result.Value found) {
                noteSeen(parentId, ((Call.Get) call).key(), found.value());
            } else if (call instanceof Call.Entries query
                    && query.map() == CmapMap.ICMAP
                    && result instanceof Result.Keys found) {
                found.entries().forEach((name, value) -> noteSeen(parentId, name, value));
            }
            return result;
        });
    }

    /** Notes a value that a client has read. A later write replaces it, even if that goes to another parent. */
    private void noteSeen(int parentId, String name, CmapValue value) {
        if (isRemembered(CmapMap.ICMAP, name) && !name.startsWith(ownPrefix())) {
            Map<Integer, Optional<CmapValue>> values = Objects.requireNonNullElseGet(seen.remove(name), HashMap::new);
            values.put(parentId, Optional.of(value));
            seen.put(name, values);
            if (seen.size() > MAX_KEYS) {
                seen.remove(seen.keySet().iterator().next());
            }
        }
    }

    private boolean isRemembered(CmapMap map, String name) {
        return parent.isConnected() && map == CmapMap.ICMAP && SETTINGS.stream().noneMatch(name::startsWith);
    }

    private String ownPrefix() {
        return "satellite." + Integer.toUnsignedString(parent.nodeId()) + ".";
    }

    /** A client that has seen a change by a program on the parent must not get the previous value back either. */
    private CompletableFuture<Result> read(Call.Get get) {
        Key key = get.key().startsWith(ownPrefix()) ? keys.get(get.key()) : null;
        if (key == null || key.unconfirmed.containsKey(parent.parentId())) {
            return parent.request(get);
        }
        long number = ++lastNumber;
        return parent.request(get).thenApply(result -> {
            if (result instanceof Result.Value found) {
                record(key, number, found.value());
            } else if (result instanceof Result.Failed failed && failed.status() == CorosyncStatus.NOT_EXIST) {
                record(key, number, null);
            }
            return result;
        });
    }

    private CompletableFuture<Result> writeForClient(String name, Call call) {
        Map<Integer, Optional<CmapValue>> replaced = Objects.requireNonNullElseGet(seen.remove(name), HashMap::new);
        replaced.remove(parent.parentId());
        return write(name, call).thenApply(result -> {
            Key key = keys.get(name);
            if (key != null && result instanceof Result.Done) {
                key.copies.putAll(replaced);
            }
            return result;
        });
    }

    private CompletableFuture<Result> write(String name, Call call) {
        Key key = touch(name);
        int parentId = parent.parentId();
        long number = ++lastNumber;
        key.lastParentId = parentId;
        key.unconfirmed.merge(parentId, 1, Integer::sum);
        return parent.request(call)
                .thenCompose(result -> {
                    if (!(result instanceof Result.Done)) {
                        return CompletableFuture.completedFuture(result);
                    }
                    CompletableFuture<Optional<CmapValue>> value = call instanceof Call.Put put
                            ? CompletableFuture.completedFuture(Optional.ofNullable(put.value()))
                            : valueOnParent(name);
                    return value.thenAccept(written -> record(key, number, written.orElse(null)))
                            .thenApply(nothing -> result);
                })
                .thenApply(result -> {
                    key.unconfirmed.computeIfPresent(parentId, (id, count) -> count > 1 ? count - 1 : null);
                    if (key.number == 0 && key.unconfirmed.isEmpty()) {
                        keys.remove(name, key);
                    }
                    return result;
                });
    }

    /** Returns the entry of a key that is about to be written. */
    private Key touch(String name) {
        Key known = keys.remove(name);
        Key key = known != null ? known : new Key();
        if (known == null && !name.startsWith(ownPrefix())) {
            Futures.logFailureAtDebug(
                    valueOnParent(name).thenAccept(value -> key.original = value), LOG, "Reading a key");
        }
        if (keys.size() >= MAX_KEYS) {
            keys.remove(keys.entrySet().stream()
                    .filter(entry -> !entry.getKey().startsWith(ownPrefix()) || entry.getValue().latest == null)
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .orElse(keys.keySet().iterator().next()));
        }
        keys.put(name, key);
        return key;
    }

    private CompletableFuture<Optional<CmapValue>> valueOnParent(String name) {
        return parentKeys.read(CmapMap.ICMAP, name).thenApply(found -> Optional.ofNullable(found.get(name)));
    }

    /** Notes a key's value on the current parent. Responses can arrive in any order. */
    private void record(Key key, long number, @Nullable CmapValue value) {
        if (number > key.number) {
            key.number = number;
            key.latest = value;
            key.lastParentId = parent.parentId();
            key.copies.put(parent.parentId(), Optional.ofNullable(value));
        }
    }

    /**
     * Brings a new parent's keys up to date. Send no other request until the future completes. It fails if the parent is
     * lost or cannot be read.
     */
    CompletableFuture<Void> restore() {
        List<String> names = List.copyOf(keys.keySet());
        CompletableFuture<Void> done = hasAdopted ? CompletableFuture.completedFuture(null) : adopt();
        for (int first = 0; first < names.size(); first += BATCH_KEYS) {
            List<String> batch = names.subList(first, Math.min(names.size(), first + BATCH_KEYS));
            done = done.thenCompose(previous -> CompletableFuture.allOf(batch.stream()
                    .map(name -> valueOnParent(name).thenCompose(present -> restore(name, present)))
                    .toArray(CompletableFuture<?>[]::new)));
        }
        return done;
    }

    /** Takes over the keys from before the satellite's restart. Only its last parent has kept them. */
    private CompletableFuture<Void> adopt() {
        return parentKeys.readAll(CmapMap.ICMAP, ownPrefix()).thenAccept(present -> {
            present.forEach((name, value) -> record(touch(name), ++lastNumber, value));
            hasAdopted = true;
        });
    }

    private CompletableFuture<Void> restore(String name, Optional<CmapValue> present) {
        Key key = keys.get(name);
        if (key == null || key.number == 0) {
            return CompletableFuture.completedFuture(null);
        }
        int parentId = parent.parentId();
        boolean isOwn = name.startsWith(ownPrefix());
        boolean isUncertain = key.unconfirmed.remove(parentId) != null;
        boolean isNewer = present.isPresent() && key.lastParentId == parentId && (isOwn || isUncertain);
        boolean wasReplaced =
                present.isPresent() && (isUncertain || present.equals(key.copies.getOrDefault(parentId, key.original)));
        if (isNewer || Objects.equals(present.orElse(null), key.latest)) {
            record(key, ++lastNumber, present.orElse(null));
        } else if (isOwn || wasReplaced) {
            return write(name, new Call.Put(CmapMap.ICMAP, name, key.latest)).thenAccept(result -> {
                if (result instanceof Result.Failed failed) {
                    LOG.warn("Cannot write the key {} to the new parent: {}", name, failed.reason());
                }
            });
        }
        return CompletableFuture.completedFuture(null);
    }
}
