package carousel.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapValue;
import carousel.satellite.link.Call;
import carousel.satellite.link.Result;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Reads keys from the current parent. A key that the satellite may not read counts as absent. Use it on the event loop
 * only, where its futures complete. They have no timeout, and fail if the parent is lost.
 */
record ParentKeys(ParentLink parent) {
    private static final String KEY_CHARACTERS = "-./0123456789:ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz";

    private static final Set<CorosyncStatus> ABSENT =
            Set.of(CorosyncStatus.NOT_EXIST, CorosyncStatus.NAME_TOO_LONG, CorosyncStatus.ACCESS);

    /** Returns a map that has the key, or is empty. */
    CompletableFuture<Map<String, CmapValue>> read(CmapMap map, String key) {
        return parent.request(new Call.Get(map, key))
                .thenApply(result -> result instanceof Result.Value found ? Map.of(key, found.value()) : none(result));
    }

    /** Returns all keys with a prefix. If they exceed one response, it reads them by their next character. */
    CompletableFuture<Map<String, CmapValue>> readAll(CmapMap map, String prefix) {
        return parent.request(new Call.Entries(map, prefix)).thenCompose(result -> {
            if (result instanceof Result.Failed failed && failed.status() == CorosyncStatus.TOO_BIG) {
                return readInParts(map, prefix);
            }
            return CompletableFuture.completedFuture(
                    result instanceof Result.Keys keys ? keys.entries() : none(result));
        });
    }

    private CompletableFuture<Map<String, CmapValue>> readInParts(CmapMap map, String prefix) {
        CompletableFuture<Map<String, CmapValue>> all = read(map, prefix).thenApply(HashMap::new);
        for (int i = 0; i < KEY_CHARACTERS.length(); i++) {
            all = all.thenCombine(readAll(map, prefix + KEY_CHARACTERS.charAt(i)), (keys, part) -> {
                keys.putAll(part);
                return keys;
            });
        }
        return all;
    }

    private static Map<String, CmapValue> none(Result result) {
        if (result instanceof Result.Failed failed && ABSENT.contains(failed.status())) {
            return Map.of();
        }
        throw errorOf(result);
    }

    /** Returns the error for a response that does not have the expected type. */
    static CorosyncException errorOf(Result result) {
        return result instanceof Result.Failed failed
                ? new CorosyncException(failed.status(), failed.reason())
                : new CorosyncException(
                        CorosyncStatus.MESSAGE_ERROR, "The parent sent an unexpected response: " + result + ".");
    }
}
