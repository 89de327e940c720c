package carousel.service.maglev.internal.common.config;

import carousel.api.cmap.Icmap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;

/**
 * Rejects a client's write of a key that sets the size of a table, if the result exceeds the {@link Capacity}. The
 * balancer checks all other keys later and in batches, because each check parses the whole section.
 */
public final class SizeKeyVeto {
    private static final Pattern SIZE_KEY = Pattern.compile("maglev\\.(connections|(pool\\.[^.]+\\.)?table_size)");

    private SizeKeyVeto() {}

    /** Returns why the key must not get this value, or nothing. It does not block, and may be called on any thread. */
    public static Optional<String> check(Icmap map, Capacity capacity, String key, String value) {
        if (!SIZE_KEY.matcher(key).matches()) {
            return Optional.empty();
        }
        SortedMap<String, String> keys = new MapKeys(map).read();
        Optional<MaglevSettings> before = ConfigurationParser.tryParse(keys);
        keys.put(key.substring(MapKeys.PREFIX.length()), value);
        return before.flatMap(
                from -> ConfigurationParser.tryParse(keys).flatMap(to -> capacity.excessOfChange(from, to)));
    }
}
