package carousel.service.maglev.internal.control;

import carousel.api.cmap.Icmap;
import carousel.service.maglev.internal.packet.ip.AddressLiteral;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;

/** Reads values out of keys, and knows which keys nobody asked for. */
final class KeyReader {
    private static final String PREFIX = "maglev.";
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    /** What a map takes for a key (services reference 5.1): a member of the group may say anything. */
    private static final Pattern KEY =
            Pattern.compile("[a-zA-Z0-9._/:-]{1," + (Icmap.MAX_KEY_LENGTH - PREFIX.length()) + "}");

    /** With an IPv4 address in its end. */
    private static final int MAX_ADDRESS_LENGTH = 45;

    private static final int MAX_SHOWN_LENGTH = 80;

    private final SortedMap<String, String> values;
    private final Set<String> read = new HashSet<>();

    /** @param values without the prefix {@code maglev.} */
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

    /** A text that fits a pattern. */
    String text(String key, String defaultValue, Pattern pattern, String expected)
            throws InvalidConfigurationException {
        String text = text(key, defaultValue);
        if (!pattern.matcher(text).matches()) {
            throw invalid(key, text, expected);
        }
        return text;
    }

    boolean flag(String key, boolean defaultValue) throws InvalidConfigurationException {
        String text = text(key, defaultValue ? "yes" : "no");
        if (text.equals("yes") || text.equals("no")) {
            return text.equals("yes");
        }
        throw invalid(key, text, "yes or no");
    }

    /** One of an enumeration's constants, written small. */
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

    /** An address in numbers: names would be looked up at each node for itself. */
    InetAddress address(String key, String defaultValue) throws InvalidConfigurationException {
        return literal(key, text(key, defaultValue));
    }

    static InetAddress literal(String key, String text) throws InvalidConfigurationException {
        try {
            if (text.length() <= MAX_ADDRESS_LENGTH) {
                return AddressLiteral.parse(text);
            }
        } catch (IllegalArgumentException e) {
            // said below
        }
        throw invalid(key, text, "an IP address");
    }

    /** The names behind a prefix: of {@code vip.web.port} and {@code vip.web.addr} it is {@code web}. What is after a name has no dot. */
    Set<String> names(String prefix) {
        Set<String> names = new LinkedHashSet<>();
        for (String key : values.tailMap(prefix).keySet()) {
            if (!key.startsWith(prefix)) {
                break;
            }
            int end = key.lastIndexOf('.');
            if (end > prefix.length()) {
                names.add(key.substring(prefix.length(), end));
            }
        }
        return names;
    }

    /** The last words of keys directly below a prefix. */
    Set<String> suffixes(String prefix) {
        Set<String> suffixes = new LinkedHashSet<>();
        for (String key : values.tailMap(prefix).keySet()) {
            if (!key.startsWith(prefix)) {
                break;
            }
            suffixes.add(key.substring(prefix.length()));
        }
        return suffixes;
    }

    static boolean isWellFormed(String key) {
        return KEY.matcher(key).matches();
    }

    boolean has(String key) {
        return values.containsKey(key);
    }

    /** Refuses a key that nobody has asked for: it is mistyped. */
    void checkAllRead() throws InvalidConfigurationException {
        for (String key : values.keySet()) {
            if (!read.contains(key) || !isWellFormed(key)) {
                throw new InvalidConfigurationException(
                        "The key " + PREFIX + printable(key) + " is unknown; docs/maglev.md lists all.");
            }
        }
    }

    static InvalidConfigurationException invalid(String key, String value, String expected) {
        return new InvalidConfigurationException(
                PREFIX + printable(key) + " is \"" + printable(value) + "\", expected " + expected + ".");
    }

    /** One line that cannot steer a terminal. */
    private static String printable(String text) {
        String line = text.replaceAll("\\p{Cntrl}", "?");
        return line.length() > MAX_SHOWN_LENGTH ? line.substring(0, MAX_SHOWN_LENGTH) + "..." : line;
    }
}
