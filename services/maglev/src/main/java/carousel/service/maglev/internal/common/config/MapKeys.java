package carousel.service.maglev.internal.common.config;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.internal.NodeReferences;
import carousel.text.value.Booleans;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The {@code maglev.*} keys in this node's cmap, where users write changes and read the agreed configuration. */
public final class MapKeys {
    public static final String PREFIX = "maglev.";

    /** The prefix of the keys with the programs of health checks. Like {@link #HOOK}, they are never exchanged. */
    public static final String COMMAND_PREFIX = "command.";

    /** The key of the flow hash. The balancers generate a value if their files have none. */
    public static final String HASH_KEY = "hash_key";

    static final KeyTable GENERAL_KEYS = new KeyTable("maglev-general", "maglev");

    /** The program that announces addresses to routers. Each node reads it only from its own {@code corosync.conf}. */
    static final Key HOOK_PROGRAM = GENERAL_KEYS.add(Key.text("hook"));

    static final KeyTable CHECK_KEYS = new KeyTable("maglev-check", "maglev");

    /** The program of the check NAME. Each node reads it only from its own {@code corosync.conf}. */
    static final Key COMMAND = CHECK_KEYS.add(Key.text(COMMAND_PREFIX + "NAME"));

    /**
     * An alternative to {@code command.NAME} for arguments with spaces. It honours quotes like a shell, and expands
     * nothing.
     */
    static final Key QUOTED_COMMAND = CHECK_KEYS.add(Key.text(COMMAND_PREFIX + "NAME.quoted"));

    /**
     * The key that names the route announcement program. That program runs as root, so nodes never exchange this key.
     */
    public static final String HOOK = HOOK_PROGRAM.name();

    /** The keys that {@link KeyReader#flag} reads. They are replicated as {@code yes} or {@code no}. */
    private static final Pattern BOOLEAN_KEY = Pattern.compile(
            "persistent|check\\.[^.]+\\.verify|vip\\.[^.]+\\.(conn|frag)|floating\\.[^.]+\\.(preempt|verify_link|quorum|whole)"
                    + "|pool\\.[^.]+\\.snat");

    private final Icmap map;

    public MapKeys(Icmap map) {
        this.map = map;
    }

    private static boolean namesProgram(String key) {
        return key.equals(HOOK) || key.startsWith(COMMAND_PREFIX);
    }

    /** Returns whether a key from another node is acceptable: it must not name a program, and must fit into cmap. */
    public static boolean isShareable(String key, String value) {
        return !namesProgram(key)
                && KeyReader.isWellFormed(key)
                && value.indexOf('\0') < 0
                && value.getBytes(StandardCharsets.UTF_8).length <= Icmap.MAX_VALUE_BYTES;
    }

    /** Returns the keys that the nodes replicate, without the prefix. */
    public SortedMap<String, String> read() {
        Map<String, String> keys = new HashMap<>();
        map.entries(PREFIX).forEach((key, value) -> keys.put(key, value.toString()));
        return replicated(keys);
    }

    /** Returns the replicated keys of corosync.conf. Like cmap, they omit the names of unknown nodes. */
    public static SortedMap<String, String> ofFile(Map<String, String> fileKeys) {
        return replicated(NodeReferences.withoutNames(fileKeys));
    }

    /** Selects the {@code maglev.*} keys that nodes replicate, and gives their booleans one spelling. */
    public static SortedMap<String, String> replicated(Map<String, String> all) {
        SortedMap<String, String> keys = new TreeMap<>();
        all.forEach((key, value) -> {
            if (!key.startsWith(PREFIX)) {
                return;
            }
            String name = key.substring(PREFIX.length());
            if (BOOLEAN_KEY.matcher(name).matches()) {
                keys.put(
                        name,
                        Booleans.parse(value).map(isSet -> isSet ? "yes" : "no").orElse(value));
            } else {
                keys.put(name, value);
            }
        });
        keys.keySet().removeIf(MapKeys::namesProgram);
        return keys;
    }

    /** Returns the changes that turn one set of keys into the other. An empty value is a deletion. */
    public static SortedMap<String, Optional<String>> difference(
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

    /** Returns a copy of the keys with some changes. An empty value is a deletion. */
    public static SortedMap<String, String> changed(Map<String, String> keys, Map<String, Optional<String>> changes) {
        SortedMap<String, String> result = new TreeMap<>(keys);
        changes.forEach((key, value) -> value.ifPresentOrElse(text -> result.put(key, text), () -> result.remove(key)));
        return result;
    }

    /** Writes only the keys that the group has changed, so that pending local changes of other keys are kept. */
    public void applyChanges(SortedMap<String, String> before, SortedMap<String, String> agreed) {
        Map<String, CmapValue> values = new HashMap<>();
        difference(before, agreed).forEach((key, value) -> {
            String localKey = PREFIX + key;
            CmapValue present = map.get(localKey);
            if (value.isEmpty()) {
                map.delete(localKey);
            } else if (present == null || !present.toString().equals(value.get())) {
                values.put(localKey, CmapValue.of(value.get()));
            }
        });
        map.setAll(values);
    }
}
