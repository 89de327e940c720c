package carousel.api.internal;

import carousel.api.cmap.CmapValue;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Selects the first keys of a map, in byte order, that start with a prefix and follow a given key.
 *
 * @param prefix the prefix, or the empty string for all keys
 * @param after the last key of the previous page, or the empty string for the first page
 * @param limit the maximum number of keys
 */
public record CmapRange(String prefix, String after, int limit) {
    /** Returns the range of all keys with a prefix. */
    public static CmapRange all(String prefix) {
        return first(prefix, Integer.MAX_VALUE);
    }

    /** Returns the first page of a prefix. If the prefix is itself a key, that key comes first. */
    public static CmapRange first(String prefix, int limit) {
        return new CmapRange(prefix, "", limit);
    }

    /** Returns a string that no key of the range precedes. */
    public String start() {
        return after.compareTo(prefix) < 0 ? prefix : after;
    }

    /** Returns whether the range can contain keys that start with {@code section}. */
    public boolean overlaps(String section) {
        return (section.startsWith(prefix) || prefix.startsWith(section))
                && (after.compareTo(section) < 0 || after.startsWith(section));
    }

    /** Copies the range's entries from a map. The cost depends on the number of copied entries only. */
    public NavigableMap<String, CmapValue> copyFrom(NavigableMap<String, CmapValue> source) {
        NavigableMap<String, CmapValue> copy = new TreeMap<>();
        addTo(copy, source);
        return copy;
    }

    /** Adds the range's entries from {@code source} to {@code target}, until the target has {@link #limit} entries. */
    public void addTo(Map<String, CmapValue> target, NavigableMap<String, CmapValue> source) {
        for (Map.Entry<String, CmapValue> entry :
                source.tailMap(start(), after.compareTo(prefix) < 0).entrySet()) {
            if (target.size() >= limit || !entry.getKey().startsWith(prefix)) {
                return;
            }
            target.put(entry.getKey(), entry.getValue());
        }
    }
}
