package carousel.console.internal.web;

import carousel.console.internal.support.ConsoleException;
import carousel.text.SettingsFile;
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
    private static final int DEFAULT_PORT = 9665;
    private static final int MAX_PORT = 65_535;
    private static final String USER = "user.";
    private static final List<String> KEYS =
            List.of("http.enabled", "http.address", "http.port", "tls.keystore", "tls.password", "anonymous");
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
        InetAddress address = address(values.getOrDefault("http.address", "127.0.0.1"));
        String keystore = values.getOrDefault("tls.keystore", "");
        ValueReader<RuntimeException> reader = ValueReader.ofSettings(values, problem -> {
            throw invalid(problem);
        });
        boolean anonymous = reader.flag("anonymous", address.isLoopbackAddress());
        if (!address.isLoopbackAddress() && (keystore.isEmpty() || anonymous)) {
            throw invalid("http.address " + address.getHostAddress()
                    + " is reachable from the network, so tls.keystore must be set and anonymous must be false");
        }
        int port = reader.number("http.port", DEFAULT_PORT, 0, MAX_PORT);
        return new ConsoleSettings(
                reader.flag("http.enabled", true),
                address,
                port,
                keystore.isEmpty() ? null : etc.resolve(keystore),
                values.getOrDefault("tls.password", ""),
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
