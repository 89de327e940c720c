package carousel.console.internal.web;

import carousel.console.internal.support.ConsoleException;
import carousel.text.SettingsFile;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import carousel.text.value.ValueReader;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The settings in {@code etc/carousel.console.cfg}.
 *
 * @param port 0 for any free port
 * @param keystore null for plain HTTP
 * @param anonymous whether the page can be viewed without a login
 */
public record ConsoleSettings(
        boolean enabled,
        InetAddress address,
        int port,
        @Nullable Path keystore,
        String keystorePassword,
        boolean anonymous,
        Map<String, Logins.Account> accounts) {
    public static final String PID = "carousel.console";
    public static final String FILE = "etc/carousel.console.cfg";
    public static final String USER_NAME = "[\\w.@-]{1,64}";
    private static final KeyTable TABLE = new KeyTable("console", "carousel.console.cfg");

    /** Whether this node serves the page. */
    private static final Key ENABLED = TABLE.add(Key.flag("http.enabled", true));

    /** The IP address to listen on. Any but loopback requires TLS. */
    private static final Key ADDRESS = TABLE.add(Key.text("http.address", "127.0.0.1"));

    /** The port to listen on. 0 selects a free port. */
    private static final Key PORT = TABLE.add(Key.number("http.port", 9665, 0, 65_535));

    /** A PKCS #12 file with key and certificate, relative to {@code etc}. */
    private static final Key KEYSTORE = TABLE.add(Key.text("tls.keystore"));

    /** The keystore's password. */
    private static final Key PASSWORD = TABLE.add(Key.text("tls.password"));

    /** With {@code true}, every user of the machine can view the cluster without a login. Only on loopback. */
    private static final Key ANONYMOUS = TABLE.add(Key.flag("anonymous", false));

    private static final KeyTable USERS = new KeyTable("console", "carousel.console.cfg");

    /** A user's role and password hash, as printed by {@code carousel console user}. */
    private static final Key NAMED_USER = USERS.add(Key.text("user.NAME"));

    private static final String USER = NAMED_USER.prefix();
    private static final List<String> KEYS = TABLE.names();
    private static final Pattern ACCOUNT = Pattern.compile("(viewer|operator):([0-9a-f]{64})");

    /**
     * Parses the settings.
     *
     * @param etc the base directory for a relative keystore path
     * @throws ConsoleException for any invalid setting, because applying only the valid ones could grant more access
     *     than intended
     */
    public static ConsoleSettings of(Map<String, ?> properties, Path etc) {
        Map<String, String> values = SettingsFile.texts(properties);
        Map<String, Logins.Account> accounts = new HashMap<>();
        values.forEach((key, text) -> {
            if (key.matches(Pattern.quote(USER) + USER_NAME)) {
                accounts.put(key.substring(USER.length()), account(key, text));
            } else if (!KEYS.contains(key)) {
                throw invalid(SettingsFile.unknownKey(key, KEYS) + " and user.NAME");
            }
        });
        InetAddress address = address(ADDRESS.valueIn(values));
        String keystore = KEYSTORE.valueIn(values);
        ValueReader<RuntimeException> reader = ValueReader.ofSettings(values, problem -> {
            throw invalid(problem);
        });
        boolean anonymous = reader.flag(ANONYMOUS);
        if (!address.isLoopbackAddress() && (keystore.isEmpty() || anonymous)) {
            throw invalid("http.address " + address.getHostAddress()
                    + " is reachable from the network, so tls.keystore must be set and anonymous must be false");
        }
        int port = reader.number(PORT);
        return new ConsoleSettings(
                reader.flag(ENABLED),
                address,
                port,
                keystore.isEmpty() ? null : etc.resolve(keystore),
                PASSWORD.valueIn(values),
                anonymous,
                accounts);
    }

    private static Logins.Account account(String key, String text) {
        Matcher parts = ACCOUNT.matcher(text.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw invalid(key + " is invalid; generate the line with \"carousel console user NAME viewer|operator\"");
        }
        return new Logins.Account(parts.group(1).equals("operator"), parts.group(2));
    }

    private static InetAddress address(String text) {
        try {
            return InetAddress.getAllByName(text)[0];
        } catch (UnknownHostException e) {
            throw invalid("http.address is \"" + text + "\", expected an address of this machine");
        }
    }

    static ConsoleException invalid(String problem) {
        return new ConsoleException(FILE + ": " + problem + ".");
    }
}
