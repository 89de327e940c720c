package carousel.metrics.internal;

import carousel.text.SettingsFile;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import carousel.text.value.ValueReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The settings in {@code etc/carousel.metrics.cfg}.
 *
 * @param httpAddress {@code http.address}: where the web server listens
 * @param httpPorts the value of {@code http.port} (0 means any free port), or both default ports if it is not set;
 *     empty if the web server is disabled
 * @param httpHosts {@code http.hosts}: further names of the web server, in lower case
 * @param isJmxEnabled {@code jmx.enabled}: whether JMX beans are registered
 */
record MetricsSettings(String httpAddress, List<Integer> httpPorts, List<String> httpHosts, boolean isJmxEnabled) {
    static final String PID = "carousel.metrics";
    static final int DEFAULT_PORT = 9666;

    /** The second default port, kept for scrapers that were set up for Carousel 0.2.0. */
    static final int LEGACY_PORT = 9664;

    private static final KeyTable TABLE = new KeyTable("metrics", "carousel.metrics.cfg");

    /** Whether the HTTP server runs. */
    private static final Key HTTP_ENABLED = TABLE.add(Key.flag("http.enabled", true));

    /** The address to listen on. */
    private static final Key ADDRESS = TABLE.add(Key.text("http.address", "127.0.0.1"));

    /** The port to listen on. 0 selects a free port, which is logged. */
    private static final Key PORT = TABLE.add(
            Key.number("http.port").between(0, 65_535).defaultIs("both " + DEFAULT_PORT + " and " + LEGACY_PORT));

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
        List<Integer> ports = ports(values, problems);
        return new MetricsSettings(
                ADDRESS.valueIn(values),
                isEnabled(values, HTTP_ENABLED, problems) ? ports : List.of(),
                hosts(HOSTS.valueIn(values), problems),
                isEnabled(values, JMX_ENABLED, problems));
    }

    /** Returns the ports to open. ClusterLabs' exporter would fail to start if the node took its port first. */
    List<Integer> httpPortsOnHost(Path root) {
        boolean hasExporter = Stream.of("usr/bin", "usr/sbin", "usr/local/bin", "usr/local/sbin")
                .anyMatch(directory -> Files.exists(root.resolve(directory).resolve("ha_cluster_exporter")));
        return hasExporter && httpPorts.size() > 1 ? List.of(DEFAULT_PORT) : httpPorts;
    }

    /** Reads a flag. An invalid value counts as false, so that a typo cannot open a port. */
    private static boolean isEnabled(Map<String, String> values, Key key, Consumer<String> problems) {
        return SettingsFile.flag(values, key.name(), !values.containsKey(key.name()) && key.isOnByDefault(), problems);
    }

    private static List<Integer> ports(Map<String, String> values, Consumer<String> problems) {
        if (!values.containsKey(PORT.name())) {
            return List.of(DEFAULT_PORT, LEGACY_PORT);
        }
        ValueReader<RuntimeException> reader = new ValueReader<>(
                values,
                ValueReader.Source.SETTINGS_FILE,
                (key, value, expected) -> problems.accept(
                        key + " is " + value + ", expected " + expected + "; metrics are not served over HTTP"));
        int port = reader.number(PORT.withDefault(-1));
        return port < 0 ? List.of() : List.of(port);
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
