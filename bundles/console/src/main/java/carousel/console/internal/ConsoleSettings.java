package carousel.console.internal;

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
record ConsoleSettings(
        boolean enabled,
        InetAddress address,
        int port,
        @Nullable Path keystore,
        String keystorePassword,
        boolean anonymous,
        Map<String, Logins.Account> accounts) {
    static final String PID = "carousel.console";
    static final String FILE = "etc/carousel.console.cfg";
    static final String USER_NAME = "[\\w.@-]{1,64}";
    private static final int MAX_PORT = 65_535;
    private static final String USER = "user.";
    private static final List<String> KEYS =
            List.of("http.enabled", "http.address", "http.port", "tls.keystore", "tls.password", "anonymous");
    private static final Pattern ACCOUNT = Pattern.compile("(viewer|operator):([0-9a-f]{64})");

    /**
     * Reads it.
     *
     * @param etc where a relative name of a keystore begins
     * @throws Refusal for any mistake: half of what was meant may be open to more people than the whole
     */
    static ConsoleSettings of(Map<String, ?> properties, Path etc) {
        Map<String, String> texts = SettingsFile.texts(properties);
        Map<String, Logins.Account> accounts = new HashMap<>();
        texts.forEach((key, text) -> {
            if (key.matches(Pattern.quote(USER) + USER_NAME)) {
                accounts.put(key.substring(USER.length()), account(key, text));
            } else if (!KEYS.contains(key)) {
                throw wrong(SettingsFile.unknownKey(key, KEYS) + " and user.NAME");
            }
        });
        InetAddress address = address(texts.getOrDefault("http.address", "127.0.0.1"));
        String keystore = texts.getOrDefault("tls.keystore", "");
        boolean anonymous = flag(texts, "anonymous", address.isLoopbackAddress());
        if (!address.isLoopbackAddress() && (keystore.isEmpty() || anonymous)) {
            throw wrong("http.address " + address.getHostAddress()
                    + " is open to the network, which needs tls.keystore and does not go with anonymous");
        }
        String port = texts.getOrDefault("http.port", "9665");
        if (!port.matches("[0-9]{1,5}") || Integer.parseInt(port) > MAX_PORT) {
            throw wrong("http.port is \"" + port + "\", expected a number from 0 to " + MAX_PORT);
        }
        return new ConsoleSettings(
                flag(texts, "http.enabled", true),
                address,
                Integer.parseInt(port),
                keystore.isEmpty() ? null : etc.resolve(keystore),
                texts.getOrDefault("tls.password", ""),
                anonymous,
                accounts);
    }

    private static Logins.Account account(String key, String text) {
        Matcher parts = ACCOUNT.matcher(text.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw wrong(key + " is not as \"carousel:console user NAME ROLE\" prints it");
        }
        return new Logins.Account(parts.group(1).equals("operator"), parts.group(2));
    }

    private static InetAddress address(String text) {
        try {
            return InetAddress.getAllByName(text)[0];
        } catch (UnknownHostException e) {
            throw wrong("http.address is \"" + text + "\", expected an address of this machine");
        }
    }

    private static boolean flag(Map<String, String> texts, String key, boolean standard) {
        return SettingsFile.flag(texts, key, standard, problem -> {
            throw wrong(problem);
        });
    }

    static Refusal wrong(String what) {
        return new Refusal(FILE + ": " + what + ".");
    }
}
