package carousel.satellite.link;

import carousel.api.cmap.CmapMap;
import java.util.List;

/**
 * The cmap key prefixes that a satellite may read. The parent publishes them in {@link #KEY}, so that the satellite can
 * itself reject a request to track other keys.
 *
 * @param prefixes the empty prefix stands for all keys
 */
public record ReadablePrefixes(List<String> prefixes) {
    /** The cmap key in which the parent publishes the readable prefixes. */
    public static final String KEY = "runtime.satellite.cmap_read";

    /** Allows a satellite to read all keys. */
    public static final ReadablePrefixes ALL = new ReadablePrefixes(List.of(""));

    private static final String WILDCARD = "*";
    private static final String STATISTICS = "stats.";

    /** Parses the value of {@link #KEY}. */
    public static ReadablePrefixes parse(String text) {
        return text.equals(WILDCARD) ? ALL : new ReadablePrefixes(List.of(text.split(" ", -1)));
    }

    /** Formats the prefixes as the value of {@link #KEY}. */
    public String format() {
        return prefixes.contains("") ? WILDCARD : String.join(" ", prefixes);
    }

    /** Returns whether the key starts with one of the prefixes. */
    public boolean includes(String key) {
        return prefixes.stream().anyMatch(key::startsWith);
    }

    /** Returns whether the satellite may read any key that starts with the prefix. */
    public boolean includesPartOf(CmapMap map, String prefix) {
        String narrowed = map == CmapMap.STATS && STATISTICS.startsWith(prefix) ? STATISTICS : prefix;
        return includes(narrowed) || prefixes.stream().anyMatch(readable -> readable.startsWith(narrowed));
    }
}
