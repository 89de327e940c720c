package carousel.metrics.internal;

import carousel.text.SettingsFile;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import carousel.text.value.ValueReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * The settings in {@code etc/carousel.metrics.cfg}.
 *
 * @param httpAddress {@code http.address}: where the web server listens
 * @param httpPort {@code http.port}, where 0 means any free port; empty if the web server is disabled
 * @param httpHosts {@code http.hosts}: further names of the web server, in lower case
 * @param isJmxEnabled {@code jmx.enabled}: whether JMX beans are registered
 */
record MetricsSettings(String httpAddress, OptionalInt httpPort, List<String> httpHosts, boolean isJmxEnabled) {
    static final String PID = "carousel.metrics";

    private static final KeyTable TABLE = new KeyTable("metrics", "carousel.metrics.cfg");

    /** Whether the HTTP server runs. */
    private static final Key HTTP_ENABLED = TABLE.add(Key.flag("http.enabled", true));

    /** The address to listen on. */
    private static final Key ADDRESS = TABLE.add(Key.text("http.address", "127.0.0.1"));

    /** The port to listen on. 0 selects a free port, which is logged. */
    private static final Key PORT = TABLE.add(Key.number("http.port", 9666, 0, 65_535));

    /** Further host names of the server. {@code *} allows any. */
    private static final Key HOSTS = TABLE.add(Key.list("http.hosts"));

    /** Whether the JMX beans are registered. */
    private static final Key JMX_ENABLED = TABLE.add(Key.flag("jmx.enabled", true));

    private static final List<String> KEYS = TABLE.names();

    /** @param problems receives a message for each mistake; the other settings still apply */
    static MetricsSettings of(Map<String, ?> properties, Consumer<String> problems) {
        Map<String, String> values = SettingsFile.texts(properties);
        values.keySet().stream()
                .filter(key -> !KEYS.contains(key))
                .forEach(key -> problems.accept(SettingsFile.unknownKey(key, KEYS)));
        OptionalInt port = port(values, problems);
        return new MetricsSettings(
                ADDRESS.valueIn(values),
                isEnabled(values, HTTP_ENABLED, problems) ? port : OptionalInt.empty(),
                hosts(HOSTS.valueIn(values), problems),
                isEnabled(values, JMX_ENABLED, problems));
    }

    /** Reads a flag. An invalid value counts as false, so that a typo cannot open a port. */
    private static boolean isEnabled(Map<String, String> values, Key key, Consumer<String> problems) {
        return SettingsFile.flag(values, key.name(), !values.containsKey(key.name()) && key.isOnByDefault(), problems);
    }

    private static OptionalInt port(Map<String, String> values, Consumer<String> problems) {
        ValueReader<RuntimeException> reader = new ValueReader<>(
                values,
                ValueReader.Source.SETTINGS_FILE,
                (key, value, expected) -> problems.accept(
                        key + " is " + value + ", expected " + expected + "; metrics are not served over HTTP"));
        // An invalid value must not open the default port.
        int port = reader.number(values.containsKey(PORT.name()) ? PORT.withDefault(-1) : PORT);
        return port < 0 ? OptionalInt.empty() : OptionalInt.of(port);
    }

    private static List<String> hosts(String text, Consumer<String> problems) {
        List<String> hosts = new ArrayList<>();
        for (String host : ValueReader.split(text.toLowerCase(Locale.ROOT), ValueReader.Source.SETTINGS_FILE)) {
            if (host.matches("\\*|[\\w.-]+")) {
                hosts.add(host);
            } else {
                problems.accept("http.hosts has \"" + host + "\", expected a host name without a port, or *");
            }
        }
        return hosts;
    }
}
