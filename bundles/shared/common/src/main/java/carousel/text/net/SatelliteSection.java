package carousel.text.net;

import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import carousel.text.value.ValueReader;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;

/**
 * Reads the ids, names and addresses in the section {@code satellites} of corosync.conf. Parents and satellites must
 * derive the same ones, so both use this class.
 */
public final class SatelliteSection {
    public static final String PREFIX = "satellites.";

    /** The upper limit for node ids, ports and the number of satellites in one subsection. */
    private static final int MAX_NUMBER = 65_535;

    private static final int DEFAULT_PORT = 5405;

    public static final KeyTable KEYS = new KeyTable("satellites-name", "satellites.NAME");

    /** The id of the first satellite. Ids are unique among nodes and satellites. */
    private static final Key NODEID =
            KEYS.add(Key.number("nodeid").between(1, MAX_NUMBER).required());

    /**
     * The satellite's IP address, or a host name, which is resolved for each connection attempt. For many satellites,
     * also a network such as {@code 10.1.0.0/24} or a pattern such as {@code edge[001-300].example}.
     */
    private static final Key ADDRESS = KEYS.add(Key.text("address").required());

    /** The TCP port. */
    private static final Key PORT = KEYS.add(Key.number("port", DEFAULT_PORT, 1, MAX_NUMBER));

    /** The number of satellites with consecutive ids and addresses, named {@code NAME-1} and so on. */
    private static final Key COUNT =
            KEYS.add(Key.number("count").between(1, MAX_NUMBER).defaultIs("1, or all of a network or pattern"));

    /**
     * One satellite.
     *
     * @param address the address to which its parents connect; unresolved for a host name
     */
    public record Entry(int nodeId, String name, InetSocketAddress address) {}

    private SatelliteSection() {}

    /** Returns the names of the subsections, each of which declares one satellite or several. */
    public static Set<String> subsections(NavigableMap<String, String> keys) {
        Set<String> names = new LinkedHashSet<>();
        for (String key : below(PREFIX, keys).keySet()) {
            int dot = key.indexOf('.', PREFIX.length());
            if (dot > 0) {
                names.add(key.substring(PREFIX.length(), dot));
            }
        }
        return names;
    }

    /** Returns whether these are the keys of the file that all satellites share: it has satellites, but no nodelist. */
    public static boolean isSharedFile(NavigableMap<String, String> keys) {
        return below("nodelist.", keys).isEmpty() && !subsections(keys).isEmpty();
    }

    /**
     * Returns the satellites of a subsection.
     *
     * @throws IllegalArgumentException with a message for the user if a key is missing or invalid
     */
    public static List<Entry> entries(String name, NavigableMap<String, String> keys) {
        ValueReader<IllegalArgumentException> section = reader(PREFIX + name + ".", keys);
        int first = section.number(NODEID);
        int port = section.number(PORT);
        AddressRule rule = AddressRule.of(section.has(ADDRESS) ? section.text(ADDRESS) : null);
        int count = section.has(COUNT)
                ? section.number(COUNT.between(1, Math.min(MAX_NUMBER, rule.maxCount())))
                : rule.defaultCount();
        if (first + count - 1 > MAX_NUMBER) {
            throw new IllegalArgumentException("nodeid and count give the last satellite the id " + (first + count - 1)
                    + ", expected at most " + MAX_NUMBER);
        }
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(new Entry(first + i, count == 1 ? name : name + "-" + (i + 1), rule.address(i, port)));
        }
        return entries;
    }

    /** Returns a reader for the keys under a prefix, which is left out of their names. */
    public static ValueReader<IllegalArgumentException> reader(String prefix, NavigableMap<String, String> keys) {
        Map<String, String> values = new HashMap<>();
        below(prefix, keys).forEach((key, value) -> values.put(key.substring(prefix.length()), value));
        return new ValueReader<>(values, ValueReader.Source.SECTION, (key, value, expected) -> {
            throw new IllegalArgumentException(
                    values.containsKey(key)
                            ? ValueReader.message(key, value, expected)
                            : key + " is missing, expected " + expected);
        });
    }

    private static Map<String, String> below(String prefix, NavigableMap<String, String> keys) {
        return keys.subMap(prefix, prefix + Character.MAX_VALUE);
    }
}
