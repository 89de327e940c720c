package carousel.service.maglev.internal.control;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The keys {@code maglev.} of this node's map, by which people say what they want and see what all have. */
final class MapKeys {
    static final String PREFIX = "maglev.";

    /** The key that names a program, which runs as root. It is never sent to other nodes or accepted from them. */
    static final String HOOK = "hook";

    private final Icmap map;

    MapKeys(Icmap map) {
        this.map = map;
    }

    /** Returns whether a key from another node may be adopted. It must not name a program, and must fit into the map. */
    static boolean isShareable(String key, String value) {
        return !key.equals(HOOK)
                && KeyReader.isWellFormed(key)
                && value.indexOf('\0') < 0
                && value.getBytes(StandardCharsets.UTF_8).length <= Icmap.MAX_VALUE_BYTES;
    }

    /** All that the nodes agree on, without the prefix. */
    SortedMap<String, String> read() {
        SortedMap<String, String> keys = new TreeMap<>();
        map.entries(PREFIX).forEach((key, value) -> keys.put(key.substring(PREFIX.length()), value.toString()));
        keys.remove(HOOK);
        return keys;
    }

    /** What has to change to make one set of keys the other. */
    static SortedMap<String, Optional<String>> difference(
            SortedMap<String, String> from, SortedMap<String, String> to) {
        SortedMap<String, Optional<String>> changes = new TreeMap<>();
        from.keySet().stream().filter(key -> !to.containsKey(key)).forEach(key -> changes.put(key, Optional.empty()));
        to.forEach((key, value) -> {
            if (!value.equals(from.get(key))) {
                changes.put(key, Optional.of(value));
            }
        });
        return changes;
    }

    /** Writes what the nodes have changed, and leaves alone what somebody is about to change here. */
    void applyChanges(SortedMap<String, String> before, SortedMap<String, String> agreed) {
        Map<String, CmapValue> values = new HashMap<>();
        difference(before, agreed).forEach((key, value) -> {
            CmapValue present = map.get(PREFIX + key);
            if (value.isEmpty()) {
                map.delete(PREFIX + key);
            } else if (present == null || !present.toString().equals(value.get())) {
                values.put(PREFIX + key, CmapValue.of(value.get()));
            }
        });
        map.setAll(values);
    }
}
