package carousel.satellite.internal;

import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.satellite.link.Call;
import carousel.satellite.link.Result;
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
 * Remembers the keys below {@code satellite.NODEID.} that the satellite's clients have written, and copies them to every
 * new parent, because each parent has a map of its own. Use it on the event loop only.
 */
final class WrittenKeys {
    /** The parent limits the keys that exist, so this limits only the memory of deleted keys. */
    static final int MAX_KEYS = 1024;

    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /** Stays well below the parent's limit of pending requests. */
    private static final int BATCH_KEYS = 256;

    private static final class Key {
        @Nullable
        CmapValue latest;

        /** The number of the request that gave {@link #latest}, or 0 if none has succeeded. */
        long number;

        /** The number of writes to the current parent that have no result yet. */
        int pendingWrites;

        int lastParentId;
    }

    private final ParentLink parent;
    private final ParentKeys parentKeys;

    /** In the order of the last write. */
    private final Map<String, Key> keys = new LinkedHashMap<>();

    private long lastNumber;
    private boolean hasAdopted;

    WrittenKeys(ParentLink parent) {
        this.parent = parent;
        parentKeys = new ParentKeys(parent);
    }

    /** Sends a client's request to the parent, and learns from the response. */
    CompletableFuture<Result> request(Call call) {
        return switch (call) {
            case Call.Put put when isOwn(put.map(), put.key()) -> write(put.key(), put);
            case Call.Adjust adjust when isOwn(adjust.map(), adjust.key()) -> write(adjust.key(), adjust);
            case Call.Get get when isOwn(get.map(), get.key()) -> read(get);
            default -> parent.request(call);
        };
    }

    private boolean isOwn(CmapMap map, String name) {
        return parent.isConnected() && map == CmapMap.ICMAP && name.startsWith(ownPrefix());
    }

    private String ownPrefix() {
        return "satellite." + Integer.toUnsignedString(parent.nodeId()) + ".";
    }

    /** A client that has seen a change by a program on the parent must not get the previous value back either. */
    private CompletableFuture<Result> read(Call.Get get) {
        Key key = keys.get(get.key());
        if (key == null || key.pendingWrites > 0) {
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

    private CompletableFuture<Result> write(String name, Call call) {
        Key key = touch(name);
        long number = ++lastNumber;
        key.lastParentId = parent.parentId();
        key.pendingWrites++;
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
                .whenComplete((result, failure) -> {
                    key.pendingWrites--;
                    // A write whose response was lost may have taken effect, so its key stays known.
                    if (failure == null && key.number == 0 && key.pendingWrites == 0) {
                        keys.remove(name, key);
                    }
                });
    }

    /** Returns the entry of a key that is about to be written. */
    private Key touch(String name) {
        Key known = keys.remove(name);
        Key key = known != null ? known : new Key();
        if (keys.size() >= MAX_KEYS) {
            keys.remove(keys.entrySet().stream()
                    .filter(entry -> entry.getValue().latest == null)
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
        boolean isNewer = present.isPresent() && key.lastParentId == parent.parentId();
        if (isNewer || Objects.equals(present.orElse(null), key.latest)) {
            record(key, ++lastNumber, present.orElse(null));
            return CompletableFuture.completedFuture(null);
        }
        return write(name, new Call.Put(CmapMap.ICMAP, name, key.latest)).thenAccept(result -> {
            if (result instanceof Result.Failed failed) {
                LOG.warn("Cannot write the key {} to the new parent: {}", name, failed.reason());
            }
        });
    }
}
