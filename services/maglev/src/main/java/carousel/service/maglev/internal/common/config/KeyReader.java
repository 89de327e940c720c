package carousel.service.maglev.internal.common.config;

import carousel.api.cmap.Icmap;
import carousel.service.maglev.internal.common.ip.NumericAddress;
import carousel.text.Printable;
import carousel.text.value.Key;
import carousel.text.value.ValueReader;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads typed values from the replicated keys, and rejects unknown keys. Booleans must be {@code yes} or {@code no};
 * {@link MapKeys#replicated} converts the other spellings.
 */
final class KeyReader extends ValueReader<InvalidConfigurationException> {
    private static final String PREFIX = "maglev.";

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

    /** The parser needs memory for each address before the {@link MemoryEstimate} is known. */
    private static final int MAX_ADDRESSES = 65_536;

    private final SortedMap<String, String> values;
    private int addressCount;

    /** Reads keys that are given without the prefix {@code maglev.}. */
    KeyReader(SortedMap<String, String> values) {
        super(values, Source.REPLICATED, (key, value, expected) -> {
            throw invalid(key, value, expected);
        });
        this.values = values;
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

    /** Returns an IP address. Host names are rejected, because nodes could resolve them differently. */
    InetAddress address(String key, String defaultValue) throws InvalidConfigurationException {
        return countedAddress(key, text(key, defaultValue));
    }

    InetAddress address(Key key) throws InvalidConfigurationException {
        return address(key.name(), key.defaultValue());
    }

    /** Parses an address, and counts it against the limit for the whole section. */
    InetAddress countedAddress(String key, String text) throws InvalidConfigurationException {
        if (++addressCount > MAX_ADDRESSES) {
            throw new InvalidConfigurationException("The section maglev has more than " + MAX_ADDRESSES
                    + " addresses; remove backends, virtual addresses or floating addresses.");
        }
        return literal(key, text);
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

    /** Rejects any key that the parser has not read, because it is probably mistyped. */
    void checkAllRead() throws InvalidConfigurationException {
        Set<String> read = keysRead();
        for (String key : values.keySet()) {
            if (!read.contains(key) || !isWellFormed(key)) {
                throw new InvalidConfigurationException("The key " + PREFIX + printable(key)
                        + " is unknown; see docs/reference/configuration-keys.md for the valid keys.");
            }
        }
    }

    static InvalidConfigurationException invalid(String key, String value, String expected) {
        return new InvalidConfigurationException(message(PREFIX + printable(key), printable(value), expected) + ".");
    }

    private static String printable(String text) {
        return Printable.masked(text, MAX_SHOWN_LENGTH);
    }
}
