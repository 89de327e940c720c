package carousel.service.maglev.internal.config;

import carousel.api.cmap.Icmap;
import carousel.service.maglev.internal.packet.ip.NumericAddress;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads typed values from keys, and records which keys were read so that unknown keys can be rejected. */
final class KeyReader {
    private static final String PREFIX = "maglev.";
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    /**
     * Matches valid cmap key names (services reference 5.1). Names must be checked, because keys can come from other
     * members of the balancer's process group.
     */
    private static final Pattern KEY =
            Pattern.compile("[a-zA-Z0-9._/:-]{1," + (Icmap.MAX_KEY_LENGTH - PREFIX.length()) + "}");

    /** The longest IP address literal, which is an IPv6 address that ends in a dotted quad. */
    private static final int MAX_ADDRESS_LENGTH = 45;

    private static final int MAX_SHOWN_LENGTH = 80;
    private static final long MAX_NODE_ID = 0xffff_ffffL;
    private static final Pattern NODE_ID = Pattern.compile("[0-9]{1,10}");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final Pattern INTERFACE = Pattern.compile("[^\\p{Cntrl}/]{1,15}");
    private static final Pattern SEPARATOR = Pattern.compile("[ ,]+");

    private final SortedMap<String, String> values;
    private final Set<String> read = new HashSet<>();

    /** Reads keys that are given without the prefix {@code maglev.}. */
    KeyReader(SortedMap<String, String> values) {
        this.values = values;
    }

    String text(String key, String defaultValue) {
        read.add(key);
        return values.getOrDefault(key, defaultValue);
    }

    int number(String key, int defaultValue, int min, int max) throws InvalidConfigurationException {
        String text = text(key, Integer.toString(defaultValue));
        if (NUMBER.matcher(text).matches()) {
            int number = Integer.parseInt(text);
            if (number >= min && number <= max) {
                return number;
            }
        }
        throw invalid(key, text, "a number from " + min + " to " + max);
    }

    String text(String key, String defaultValue, Pattern pattern, String expected)
            throws InvalidConfigurationException {
        String text = text(key, defaultValue);
        if (!pattern.matcher(text).matches()) {
            throw invalid(key, text, expected);
        }
        return text;
    }

    /** Returns the items of a value, which spaces or commas separate. */
    List<String> list(String key, String defaultValue) {
        return split(text(key, defaultValue));
    }

    static List<String> split(String text) {
        return SEPARATOR.splitAsStream(text).filter(item -> !item.isEmpty()).toList();
    }

    List<String> interfaces(String key) throws InvalidConfigurationException {
        List<String> names = list(key, "");
        for (String name : names) {
            if (!INTERFACE.matcher(name).matches()) {
                throw invalid(key, name, "names of network interfaces");
            }
        }
        return names;
    }

    /** Returns a boolean in its replicated form. {@link MapKeys#replicated} converts the other spellings to it. */
    boolean flag(String key, boolean defaultValue) throws InvalidConfigurationException {
        String text = text(key, defaultValue ? "yes" : "no");
        if (text.equals("yes") || text.equals("no")) {
            return text.equals("yes");
        }
        throw invalid(key, text, "yes or no");
    }

    /** Returns the enum constant whose lower-case name is the value. */
    <E extends Enum<E>> E choice(String key, E defaultValue, Class<E> kind) throws InvalidConfigurationException {
        String text = text(key, name(defaultValue));
        StringBuilder expected = new StringBuilder();
        for (E constant : kind.getEnumConstants()) {
            if (name(constant).equals(text)) {
                return constant;
            }
            expected.append(expected.isEmpty() ? "" : ", ").append(name(constant));
        }
        throw invalid(key, text, "one of " + expected);
    }

    private static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns an IP address. Host names are rejected, because nodes could resolve them differently. */
    InetAddress address(String key, String defaultValue) throws InvalidConfigurationException {
        return literal(key, text(key, defaultValue));
    }

    static InetAddress literal(String key, String text) throws InvalidConfigurationException {
        try {
            if (text.length() <= MAX_ADDRESS_LENGTH) {
                return NumericAddress.parse(text);
            }
        } catch (IllegalArgumentException e) {
            // Fall through to the error below.
        }
        throw invalid(key, text, "an IP address");
    }

    /**
     * Returns the section names under a prefix, such as {@code web} for {@code vip.web.port}. Names may contain dots.
     */
    Set<String> names(String prefix) {
        return suffixes(prefix).stream()
                .filter(suffix -> suffix.lastIndexOf('.') > 0)
                .map(suffix -> suffix.substring(0, suffix.lastIndexOf('.')))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Returns the names of the sections directly under a prefix, sorted, and checks that they are valid names. */
    Set<String> sections(String prefix) throws InvalidConfigurationException {
        Set<String> names = new TreeSet<>();
        for (String suffix : suffixes(prefix)) {
            String name = suffix.split("\\.", 2)[0];
            checkName(prefix + name, name);
            names.add(name);
        }
        return names;
    }

    static void checkName(String key, String name) throws InvalidConfigurationException {
        if (!NAME.matcher(name).matches()) {
            throw invalid(key, name, "a name of at most 64 letters, digits, _ and -");
        }
    }

    static boolean isNodeId(String text) {
        return NODE_ID.matcher(text).matches() && Long.parseLong(text) <= MAX_NODE_ID;
    }

    /** Returns all keys that start with the prefix, without that prefix. */
    List<String> suffixes(String prefix) {
        return values.subMap(prefix, prefix + Character.MAX_VALUE).keySet().stream()
                .map(key -> key.substring(prefix.length()))
                .toList();
    }

    static boolean isWellFormed(String key) {
        return KEY.matcher(key).matches();
    }

    /** Returns the keys that the parser has asked for, whether or not they are set. */
    Set<String> keysRead() {
        return Set.copyOf(read);
    }

    boolean has(String key) {
        return values.containsKey(key);
    }

    /** Rejects any key that the parser has not read, because it is probably mistyped. */
    void checkAllRead() throws InvalidConfigurationException {
        for (String key : values.keySet()) {
            if (!read.contains(key) || !isWellFormed(key)) {
                throw new InvalidConfigurationException("The key " + PREFIX + printable(key)
                        + " is unknown; see docs/maglev-keys.md for the valid keys.");
            }
        }
    }

    static InvalidConfigurationException invalid(String key, String value, String expected) {
        return new InvalidConfigurationException(
                PREFIX + printable(key) + " is \"" + printable(value) + "\", expected " + expected + ".");
    }

    /** Returns the string as one short line without terminal control characters. */
    private static String printable(String text) {
        String line = text.replaceAll("\\p{Cntrl}", "?");
        return line.length() > MAX_SHOWN_LENGTH ? line.substring(0, MAX_SHOWN_LENGTH) + "..." : line;
    }
}
