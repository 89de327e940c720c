package carousel.service.maglev.internal.common.config;

import static carousel.service.maglev.internal.common.config.ConfigurationParser.MAX_INTERVAL_MILLIS;
import static carousel.service.maglev.internal.common.config.ConfigurationParser.MAX_PORT;

import carousel.service.maglev.internal.common.health.Check;
import carousel.service.maglev.internal.common.health.Check.Content;
import carousel.service.maglev.internal.common.health.Check.Via;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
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
    private static final String UDP_PAYLOAD = "carousel";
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

    static final KeyTable KEYS = new KeyTable("maglev-check", "maglev.check.NAME");

    /** The kind of check. */
    private static final Key TYPE = KEYS.add(Key.choice("type", Check.Type.TCP));

    /**
     * The port to check. It is optional for {@code dns} and {@code command}, not allowed for {@code icmp}, and
     * otherwise required.
     */
    private static final Key PORT =
            KEYS.add(Key.number("port").between(1, MAX_PORT).defaultIs(DNS_PORT + " for `dns`"));

    /** Whether the check goes to the virtual address or to the backend's address. */
    private static final Key VIA = KEYS.add(Key.choice("via", Via.AUTO));

    /** The name of the virtual address to check, if the pool serves several. */
    private static final Key VIP = KEYS.add(Key.text("vip").defaultIs("chosen automatically"));

    /** The path for {@code http} and {@code https}. */
    private static final Key HTTP_PATH = KEYS.add(Key.text("path", "/"));

    /** The Host header, and the TLS server name. */
    private static final Key HTTP_HOST = KEYS.add(Key.text("host").defaultIs("backend's address"));

    /** The accepted HTTP status codes and ranges. */
    private static final Key STATUS = KEYS.add(Key.list("status", "200-399"));

    /** Whether {@code https} verifies the certificate. */
    private static final Key VERIFY = KEYS.add(Key.flag("verify", false));

    /** The text that {@code tcp} or {@code udp} sends, at most 1024 bytes. */
    private static final Key SEND = KEYS.add(Key.text("send").defaultIs("`" + UDP_PAYLOAD + "` for `udp`"));

    /** {@code send} as hexadecimal digits. Spaces are ignored. */
    private static final Key SEND_HEX = KEYS.add(Key.text("send_hex"));

    /** Text that the response, or the HTTP body, must contain in its first 64 KiB. */
    private static final Key EXPECT = KEYS.add(Key.text("expect"));

    /** {@code expect} as hexadecimal digits. Spaces are ignored. */
    private static final Key EXPECT_HEX = KEYS.add(Key.text("expect_hex"));

    /** The name that {@code dns} looks up. */
    private static final Key QUERY_NAME = KEYS.add(Key.text("query", "."));

    /** The type of record that {@code dns} looks up. */
    private static final Key QUERY_TYPE = KEYS.add(Key.choice("query_type", QueryType.SOA));

    /** The time between checks. */
    private static final Key INTERVAL = KEYS.add(Key.number("interval_ms", 2000, 100, MAX_INTERVAL_MILLIS));

    /** The timeout of a check. */
    private static final Key TIMEOUT = KEYS.add(Key.number("timeout_ms", 1000, 10, MAX_TIMEOUT_MILLIS));

    /** The successes in a row that mark a backend up. */
    private static final Key RISE = KEYS.add(Key.number("rise", 3, 1, 1000));

    /** The failures in a row that mark a backend down. */
    private static final Key FALL = KEYS.add(Key.number("fall", 3, 1, 1000));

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
        Check.Type type = keys.choice(TYPE.in(prefix), Check.Type.class);
        for (Map.Entry<String, Set<Check.Type>> key : TYPES_BY_KEY.entrySet()) {
            if (keys.has(prefix + key.getKey()) && !key.getValue().contains(type)) {
                throw new InvalidConfigurationException(MapKeys.PREFIX + prefix + key.getKey()
                        + " does not apply to a check of type " + type.name().toLowerCase(Locale.ROOT)
                        + "; remove the key or change the type.");
            }
        }
        int port = switch (type) {
            case ICMP -> 0;
            case COMMAND -> keys.number(PORT.in(prefix).between(0, MAX_PORT));
            default -> keys.number(PORT.in(prefix).withDefault(type == Check.Type.DNS ? DNS_PORT : 0));
        };
        return new Check(
                name,
                type,
                port,
                keys.choice(VIA.in(prefix), Via.class),
                keys.text(VIP.in(prefix)),
                content(prefix, type),
                keys.number(INTERVAL.in(prefix)),
                keys.number(TIMEOUT.in(prefix)),
                keys.number(RISE.in(prefix)),
                keys.number(FALL.in(prefix)));
    }

    private Content content(String prefix, Check.Type type) throws InvalidConfigurationException {
        return new Content(
                keys.text(
                        HTTP_PATH.in(prefix),
                        PATH,
                        "a path of at most 1024 characters that begins with / and has no spaces"),
                keys.text(HTTP_HOST.in(prefix), HOST, "a host name, such as www.example.com"),
                statuses(STATUS.in(prefix)),
                payload(prefix + SEND.name(), prefix + SEND_HEX.name(), type == Check.Type.UDP ? UDP_PAYLOAD : ""),
                payload(prefix + EXPECT.name(), prefix + EXPECT_HEX.name(), ""),
                keys.flag(VERIFY.in(prefix)),
                keys.text(QUERY_NAME.in(prefix), QUERY, "a domain name, such as example.com"),
                keys.choice(QUERY_TYPE.in(prefix), QueryType.class).code);
    }

    private Set<Integer> statuses(Key key) throws InvalidConfigurationException {
        Set<Integer> statuses = new HashSet<>();
        List<String> items = keys.list(key);
        for (String item : items.isEmpty() ? List.of("") : items) {
            Matcher range = STATUSES.matcher(item);
            if (!range.matches() || (range.group(2) != null && range.group(2).compareTo(range.group(1)) < 0)) {
                throw KeyReader.invalid(
                        key.name(), item, "status codes or ranges from 200 to 599, such as 200-299 401");
            }
            String last = range.group(2) == null ? range.group(1) : range.group(2);
            IntStream.rangeClosed(Integer.parseInt(range.group(1)), Integer.parseInt(last))
                    .forEach(statuses::add);
        }
        return Set.copyOf(statuses);
    }

    /** Reads a payload from a key with text, or from its variant with hexadecimal digits. */
    private String payload(String key, String hexKey, String defaultText) throws InvalidConfigurationException {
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
