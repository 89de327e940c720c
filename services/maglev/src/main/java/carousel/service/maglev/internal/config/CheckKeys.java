package carousel.service.maglev.internal.config;

import static carousel.service.maglev.internal.config.ConfigurationParser.MAX_INTERVAL_MILLIS;
import static carousel.service.maglev.internal.config.ConfigurationParser.MAX_PORT;

import carousel.service.maglev.internal.health.Check;
import carousel.service.maglev.internal.health.Check.Content;
import carousel.service.maglev.internal.health.Check.Via;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Parses the keys {@code maglev.check.*}. */
final class CheckKeys {
    private static final int MAX_TIMEOUT_MILLIS = 60_000;
    private static final int MAX_PAYLOAD_BYTES = 1024;
    private static final int DNS_PORT = 53;
    private static final Pattern PATH = Pattern.compile("/[!-~]{0,1023}");
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._:\\[\\]-]{0,255}");
    private static final Pattern STATUSES = Pattern.compile("([2-5][0-9]{2})(?:-([2-5][0-9]{2}))?");
    private static final Pattern HEX = Pattern.compile("[0-9a-fA-F]*");
    private static final Pattern QUERY = Pattern.compile("\\.|(?=.{1,253}$)[\\w-]{1,63}(\\.[\\w-]{1,63})*\\.?");

    private static final Set<Check.Type> WEB = Set.of(Check.Type.HTTP, Check.Type.HTTPS);
    private static final Set<Check.Type> PLAIN = Set.of(Check.Type.TCP, Check.Type.UDP);
    private static final Set<Check.Type> WITH_RESPONSE =
            Set.of(Check.Type.TCP, Check.Type.UDP, Check.Type.HTTP, Check.Type.HTTPS);

    /** The types that use a key. With another type the key would have no effect, which would hide a mistake. */
    private static final Map<String, Set<Check.Type>> TYPES_BY_KEY = new TreeMap<>(Map.of(
            "host", WEB,
            "status", WEB,
            "verify", Set.of(Check.Type.HTTPS),
            "send", PLAIN,
            "send_hex", PLAIN,
            "expect", WITH_RESPONSE,
            "expect_hex", WITH_RESPONSE,
            "query", Set.of(Check.Type.DNS),
            "query_type", Set.of(Check.Type.DNS)));

    private enum QueryType {
        A(1),
        NS(2),
        CNAME(5),
        SOA(6),
        PTR(12),
        MX(15),
        TXT(16),
        AAAA(28),
        SRV(33);

        private final int code;

        QueryType(int code) {
            this.code = code;
        }
    }

    private final KeyReader keys;

    CheckKeys(KeyReader keys) {
        this.keys = keys;
    }

    /** Returns the checks by name. */
    Map<String, Check> parse() throws InvalidConfigurationException {
        Map<String, Check> checks = new TreeMap<>();
        for (String name : keys.names("check.")) {
            KeyReader.checkName("check." + name, name);
            checks.put(name, check("check." + name + ".", name));
        }
        return checks;
    }

    private Check check(String prefix, String name) throws InvalidConfigurationException {
        Check.Type type = keys.choice(prefix + "type", Check.Type.TCP, Check.Type.class);
        for (Map.Entry<String, Set<Check.Type>> key : TYPES_BY_KEY.entrySet()) {
            if (keys.has(prefix + key.getKey()) && !key.getValue().contains(type)) {
                throw new InvalidConfigurationException(MapKeys.PREFIX + prefix + key.getKey()
                        + " does not apply to a check of type " + type.name().toLowerCase(Locale.ROOT)
                        + "; remove the key or change the type.");
            }
        }
        int port = switch (type) {
            case ICMP -> 0;
            case COMMAND -> keys.number(prefix + "port", 0, 0, MAX_PORT);
            default -> keys.number(prefix + "port", type == Check.Type.DNS ? DNS_PORT : 0, 1, MAX_PORT);
        };
        return new Check(
                name,
                type,
                port,
                keys.choice(prefix + "via", Via.AUTO, Via.class),
                keys.text(prefix + "vip", ""),
                content(prefix, type),
                keys.number(prefix + "interval_ms", 2000, 100, MAX_INTERVAL_MILLIS),
                keys.number(prefix + "timeout_ms", 1000, 10, MAX_TIMEOUT_MILLIS),
                keys.number(prefix + "rise", 3, 1, 1000),
                keys.number(prefix + "fall", 3, 1, 1000));
    }

    private Content content(String prefix, Check.Type type) throws InvalidConfigurationException {
        return new Content(
                keys.text(
                        prefix + "path",
                        "/",
                        PATH,
                        "a path of at most 1024 characters that begins with / and has no spaces"),
                keys.text(prefix + "host", "", HOST, "a host name, such as www.example.com"),
                statuses(prefix + "status"),
                payload(prefix + "send", type == Check.Type.UDP ? "carousel" : ""),
                payload(prefix + "expect", ""),
                keys.flag(prefix + "verify", false),
                keys.text(prefix + "query", ".", QUERY, "a domain name, such as example.com"),
                keys.choice(prefix + "query_type", QueryType.SOA, QueryType.class).code);
    }

    private Set<Integer> statuses(String key) throws InvalidConfigurationException {
        Set<Integer> statuses = new HashSet<>();
        List<String> items = keys.list(key, "200-399");
        for (String item : items.isEmpty() ? List.of("") : items) {
            Matcher range = STATUSES.matcher(item);
            if (!range.matches() || (range.group(2) != null && range.group(2).compareTo(range.group(1)) < 0)) {
                throw KeyReader.invalid(key, item, "status codes or ranges from 200 to 599, such as 200-299 401");
            }
            String last = range.group(2) == null ? range.group(1) : range.group(2);
            IntStream.rangeClosed(Integer.parseInt(range.group(1)), Integer.parseInt(last))
                    .forEach(statuses::add);
        }
        return Set.copyOf(statuses);
    }

    /** Reads a payload from a key with text, or from its variant with hexadecimal digits. */
    private String payload(String key, String defaultText) throws InvalidConfigurationException {
        String hexKey = key + "_hex";
        String text = keys.text(key, defaultText);
        String digits = keys.text(hexKey, "").replace(" ", "");
        if (keys.has(key) && keys.has(hexKey)) {
            throw new InvalidConfigurationException(
                    "Both " + MapKeys.PREFIX + key + " and " + MapKeys.PREFIX + hexKey + " are set; remove one.");
        }
        if (digits.length() % 2 != 0 || !HEX.matcher(digits).matches()) {
            throw KeyReader.invalid(hexKey, digits, "pairs of hexadecimal digits");
        }
        boolean isHex = keys.has(hexKey);
        byte[] bytes = isHex ? HexFormat.of().parseHex(digits) : text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_PAYLOAD_BYTES) {
            throw KeyReader.invalid(
                    isHex ? hexKey : key, isHex ? digits : text, "at most " + MAX_PAYLOAD_BYTES + " bytes");
        }
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
