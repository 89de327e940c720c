package carousel.console.internal.web;

import carousel.console.internal.support.ConsoleException;
import carousel.text.SettingsFile;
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
 * {@code etc/carousel.console.cfg}.
 *
 * @param port 0 for any that is free
 * @param keystore null for plain HTTP
 * @param anonymous whether the page may be read without a login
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
    private static final int MAX_PORT = 65_535;
    private static final String USER = "user.";
    private static final List<String> KEYS =
            List.of("http.enabled", "http.address", "http.port", "tls.keystore", "tls.password", "anonymous");
    private static final Pattern ACCOUNT = Pattern.compile("(viewer|operator):([0-9a-f]{64})");

    /**
     * Reads it.
     *
     * @param etc where a relative name of a keystore begins
     * @throws ConsoleException for any mistake: half of what was meant may be open to more people than the whole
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
        boolean anonymous = flag(values, "anonymous", address.isLoopbackAddress());
        if (!address.isLoopbackAddress() && (keystore.isEmpty() || anonymous)) {
            throw invalid("http.address " + address.getHostAddress()
                    + " is open to the network, which needs tls.keystore and does not go with anonymous");
        }
        String port = values.getOrDefault("http.port", "9665");
        if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > MAX_PORT) {
            throw invalid("http.port is \"" + port + "\", expected a number from 0 to " + MAX_PORT);
        }
        return new ConsoleSettings(
                flag(values, "http.enabled", true),
                address,
                Integer.parseInt(port),
                keystore.isEmpty() ? null : etc.resolve(keystore),
                values.getOrDefault("tls.password", ""),
                anonymous,
                accounts);
    }

    private static Logins.Account account(String key, String text) {
        Matcher parts = ACCOUNT.matcher(text.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw invalid(key + " is not as \"carousel:console user NAME ROLE\" prints it");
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

    private static boolean flag(Map<String, String> values, String key, boolean defaultValue) {
        return SettingsFile.flag(values, key, defaultValue, problem -> {
            throw invalid(problem);
        });
    }

    static ConsoleException invalid(String problem) {
        return new ConsoleException(FILE + ": " + problem + ".");
    }
}
