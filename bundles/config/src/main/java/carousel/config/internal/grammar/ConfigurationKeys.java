package carousel.config.internal.grammar;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.NodeReferences;
import carousel.config.internal.keys.TotemKeys;
import carousel.text.value.Key;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** All keys of the file by dotted path, sorted in byte order as in cmap. If a key occurs twice, the last value wins. */
public final class ConfigurationKeys {
    /** The configuration key whose value is the secret cluster key. It is never published in cmap. */
    public static final String PRIVATE_KEY = TotemKeys.KEY.name();

    private static final Pattern LEGAL = Pattern.compile("[a-zA-Z0-9._/:-]{3,255}");

    private final NavigableMap<String, String> texts = new TreeMap<>();
    private final Map<String, CmapValue.IntegerValue> numbers = new HashMap<>();
    private final Set<String> rejected = new HashSet<>();

    /** Returns the typed keys of a configuration, without the secret {@link #PRIVATE_KEY}. */
    public static ConfigurationKeys of(ClusterConfiguration configuration) {
        ConfigurationKeys keys = new ConfigurationKeys();
        configuration.keys().forEach((key, text) -> {
            // The map omits the names of unknown nodes.
            CmapValue value = NodeReferences.refersToNodes(key)
                    ? null
                    : configuration.map().get(key);
            keys.replace(key, value == null ? CmapValue.of(text) : value);
        });
        return keys;
    }

    /** Returns a copy that can be modified independently. */
    public ConfigurationKeys copy() {
        ConfigurationKeys copy = new ConfigurationKeys();
        copy.texts.putAll(texts);
        copy.numbers.putAll(numbers);
        copy.rejected.addAll(rejected);
        return copy;
    }

    void putText(String key, String value) throws InvalidLineException {
        check(key);
        texts.put(key, value);
        numbers.remove(key);
    }

    void putNumber(String key, CmapValue.IntegerValue value) throws InvalidLineException {
        check(key);
        texts.put(key, value.toString());
        numbers.put(key, value);
    }

    /** Records that a key's value was rejected, so that the key is not also reported as missing. */
    void markRejected(String key) {
        rejected.add(key);
    }

    /** Returns whether a value of the key was rejected. */
    public boolean isRejected(String key) {
        return rejected.contains(key);
    }

    private static void check(String key) throws InvalidLineException {
        if (!LEGAL.matcher(key).matches()) {
            throw new InvalidLineException(
                    "Can't store key \"" + key + "\" into icmap, returned error is CS_ERR_NAME_TOO_LONG");
        }
    }

    /** Returns a key's value as a string, or null if the key is absent. */
    @Nullable
    public String text(String key) {
        return texts.get(key);
    }

    /** Returns a key's value as a string, or {@code absent} if the key is absent. */
    public String text(String key, String absent) {
        return texts.getOrDefault(key, absent);
    }

    /** Returns a key's value as a string, or its default if the key is absent. */
    public String text(Key key) {
        return text(key.name(), key.defaultValue());
    }

    /** Returns the value of a numeric key of at most 32 bits, or {@code absent} if the key is absent or not numeric. */
    public long number(String key, long absent) {
        CmapValue.IntegerValue value = numbers.get(key);
        return value == null ? absent : value.number();
    }

    public long number(Key key) {
        return number(key.name(), key.defaultNumber());
    }

    /** Returns {@link #number}, but treats 0 as "use the default", as Corosync does for nearly all keys. */
    public long numberOrDefault(String key, long defaultValue) {
        long value = number(key, 0);
        return value == 0 ? defaultValue : value;
    }

    public long numberOrDefault(Key key) {
        return numberOrDefault(key.name(), key.defaultNumber());
    }

    /** Returns {@link #numberOrDefault}, capped at the maximum int value. */
    public int intOrDefault(String key, int defaultValue) {
        return (int) Math.min(numberOrDefault(key, defaultValue), Integer.MAX_VALUE);
    }

    public int intOrDefault(Key key) {
        return intOrDefault(key.name(), Math.toIntExact(key.defaultNumber()));
    }

    public NavigableMap<String, String> withPrefix(String prefix) {
        return texts.subMap(prefix, true, prefix + Character.MAX_VALUE, false);
    }

    /** Returns a key's typed value, or null if the key is absent. */
    @Nullable
    public CmapValue value(String key) {
        CmapValue.IntegerValue number = numbers.get(key);
        String text = texts.get(key);
        return number != null || text == null ? number : CmapValue.of(text);
    }

    /** Sets a key's value, replacing any existing one. */
    public void replace(String key, CmapValue value) {
        texts.put(key, value.toString());
        numbers.remove(key);
        if (value instanceof CmapValue.IntegerValue number) {
            numbers.put(key, number);
        }
    }

    /** Applies an edited copy of {@link #published}. Changed values become strings, and the others keep their types. */
    public void replaceAll(Map<String, String> edited) {
        published().keySet().stream().filter(key -> !edited.containsKey(key)).forEach(this::remove);
        edited.forEach((key, text) -> {
            if (!text.equals(texts.get(key))) {
                replace(key, CmapValue.of(text));
            }
        });
    }

    public void remove(String key) {
        texts.remove(key);
        numbers.remove(key);
    }

    /** Returns all keys except the secret {@link #PRIVATE_KEY}, with typed values. */
    public NavigableMap<String, CmapValue> typed() {
        NavigableMap<String, CmapValue> typed = new TreeMap<>();
        texts.forEach((key, text) -> typed.put(key, numbers.containsKey(key) ? numbers.get(key) : CmapValue.of(text)));
        typed.remove(PRIVATE_KEY);
        return typed;
    }

    /** Returns all keys except the secret {@link #PRIVATE_KEY}, with string values. */
    public NavigableMap<String, String> published() {
        NavigableMap<String, String> copy = new TreeMap<>(texts);
        copy.remove(PRIVATE_KEY);
        return Collections.unmodifiableNavigableMap(copy);
    }
}
