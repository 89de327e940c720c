package carousel.service.maglev.internal.control;

import carousel.api.cmap.Icmap;
import carousel.service.maglev.internal.packet.AddressLiteral;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;

/** Reads values out of keys, and knows which keys nobody asked for. */
final class Keys {
    private static final String PREFIX = "maglev.";
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    /** What a map takes for a key (services reference 5.1): a member of the group may say anything. */
    private static final Pattern KEY =
            Pattern.compile("[a-zA-Z0-9._/:-]{1," + (Icmap.MAX_KEY_LENGTH - PREFIX.length()) + "}");

    /** With an IPv4 address in its end. */
    private static final int LONGEST_ADDRESS = 45;

    private static final int MOST_SHOWN = 80;

    private final SortedMap<String, String> values;
    private final Set<String> read = new HashSet<>();

    /** @param values without the prefix {@code maglev.} */
    Keys(SortedMap<String, String> values) {
        this.values = values;
    }

    String text(String key, String otherwise) {
        read.add(key);
        return values.getOrDefault(key, otherwise);
    }

    int number(String key, int otherwise, int least, int most) throws ConfigurationProblemException {
        String text = text(key, Integer.toString(otherwise));
        if (NUMBER.matcher(text).matches()) {
            int number = Integer.parseInt(text);
            if (number >= least && number <= most) {
                return number;
            }
        }
        throw wrong(key, text, "a number from " + least + " to " + most);
    }

    /** A text that fits a pattern. */
    String text(String key, String otherwise, Pattern pattern, String expected) throws ConfigurationProblemException {
        String text = text(key, otherwise);
        if (!pattern.matcher(text).matches()) {
            throw wrong(key, text, expected);
        }
        return text;
    }

    boolean yes(String key, boolean otherwise) throws ConfigurationProblemException {
        String text = text(key, otherwise ? "yes" : "no");
        if (text.equals("yes") || text.equals("no")) {
            return text.equals("yes");
        }
        throw wrong(key, text, "yes or no");
    }

    /** One of an enumeration's constants, written small. */
    <E extends Enum<E>> E word(String key, E otherwise, Class<E> kind) throws ConfigurationProblemException {
        String text = text(key, name(otherwise));
        StringBuilder expected = new StringBuilder();
        for (E constant : kind.getEnumConstants()) {
            if (name(constant).equals(text)) {
                return constant;
            }
            expected.append(expected.isEmpty() ? "" : ", ").append(name(constant));
        }
        throw wrong(key, text, "one of " + expected);
    }

    private static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** An address in numbers: names would be looked up at each node for itself. */
    InetAddress address(String key, String otherwise) throws ConfigurationProblemException {
        return literal(key, text(key, otherwise));
    }

    static InetAddress literal(String key, String text) throws ConfigurationProblemException {
        try {
            if (text.length() <= LONGEST_ADDRESS) {
                return AddressLiteral.parse(text);
            }
        } catch (IllegalArgumentException e) {
            // said below
        }
        throw wrong(key, text, "an IP address");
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
    Set<String> words(String prefix) {
        Set<String> words = new LinkedHashSet<>();
        for (String key : values.tailMap(prefix).keySet()) {
            if (!key.startsWith(prefix)) {
                break;
            }
            words.add(key.substring(prefix.length()));
        }
        return words;
    }

    static boolean isWellFormed(String key) {
        return KEY.matcher(key).matches();
    }

    boolean has(String key) {
        return values.containsKey(key);
    }

    /** Refuses a key that nobody has asked for: it is mistyped. */
    void checkAllRead() throws ConfigurationProblemException {
        for (String key : values.keySet()) {
            if (!read.contains(key) || !isWellFormed(key)) {
                throw new ConfigurationProblemException(
                        "The key " + PREFIX + shown(key) + " is unknown; docs/maglev.md lists all.");
            }
        }
    }

    static ConfigurationProblemException wrong(String key, String value, String expected) {
        return new ConfigurationProblemException(
                PREFIX + shown(key) + " is \"" + shown(value) + "\", expected " + expected + ".");
    }

    /** One line that cannot steer a terminal. */
    private static String shown(String text) {
        String line = text.replaceAll("\\p{Cntrl}", "?");
        return line.length() > MOST_SHOWN ? line.substring(0, MOST_SHOWN) + "..." : line;
    }
}
