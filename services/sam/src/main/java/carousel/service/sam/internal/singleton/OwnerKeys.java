package carousel.service.sam.internal.singleton;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a cmap key with the node id of each singleton's owner, or 0. The console and the notify bundle track the keys.
 * Use only on the supervisor's event loop.
 */
final class OwnerKeys {
    private static final String PREFIX = "runtime.sam.owner.";

    private final Supplier<@Nullable Icmap> map;
    private final Map<String, Integer> owners = new HashMap<>();

    OwnerKeys(Supplier<@Nullable Icmap> map) {
        this.map = map;
    }

    void set(String singleton, int ownerNodeId) {
        if (!Integer.valueOf(ownerNodeId).equals(owners.put(singleton, ownerNodeId))) {
            writeAll();
        }
    }

    /** Deletes the keys of all other singletons, including those that an earlier supervisor has left. */
    void retain(Set<String> singletons) {
        owners.keySet().retainAll(singletons);
        Icmap keys = map.get();
        if (keys != null) {
            keys.entries(PREFIX).keySet().stream()
                    .filter(key -> !singletons.contains(key.substring(PREFIX.length())))
                    .toList()
                    .forEach(keys::delete);
        }
    }

    /** Writes all keys, for example into a map that has been replaced. */
    void writeAll() {
        Icmap keys = map.get();
        if (keys != null) {
            owners.forEach((name, id) -> keys.set(PREFIX + name, CmapValue.unsigned32(Integer.toUnsignedLong(id))));
        }
    }
}
