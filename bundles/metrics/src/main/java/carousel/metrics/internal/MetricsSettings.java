package carousel.metrics.internal;

import carousel.text.SettingsFile;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * {@code etc/carousel.metrics.cfg}, as people save it: with a byte-order mark, and with blanks behind values.
 *
 * @param isHttpEnabled {@code http.enabled}: whether there is a web server; not without a port
 * @param httpAddress {@code http.address}: where it listens
 * @param httpPort {@code http.port}: 0 for any that is free, which the log tells
 * @param isJmxEnabled {@code jmx.enabled}: whether there are JMX beans
 */
record MetricsSettings(boolean isHttpEnabled, String httpAddress, int httpPort, boolean isJmxEnabled) {
    private static final int MAX_PORT = 65_535;
    private static final Set<String> KEYS =
            new TreeSet<>(Set.of("http.enabled", "http.address", "http.port", "jmx.enabled"));

    static MetricsSettings of(Map<String, ?> properties, Logger log) {
        Map<String, String> texts = SettingsFile.texts(properties);
        texts.keySet().forEach(key -> {
            if (!KEYS.contains(key)) {
                log.warn(
                        "The key \"{}\" in etc/carousel.metrics.cfg is unknown, those are {}. If it looks right, save the file as UTF-8.",
                        key,
                        String.join(", ", KEYS));
            }
        });
        int port = port(texts.getOrDefault("http.port", "9664"), log);
        return new MetricsSettings(
                port >= 0 && Boolean.parseBoolean(texts.getOrDefault("http.enabled", "true")),
                texts.getOrDefault("http.address", "127.0.0.1"),
                port,
                Boolean.parseBoolean(texts.getOrDefault("jmx.enabled", "true")));
    }

    private static int port(String text, Logger log) {
        if (text.matches("[0-9]{1,5}") && Integer.parseInt(text) <= MAX_PORT) {
            return Integer.parseInt(text);
        }
        log.error("No metrics by HTTP: http.port is {}, expected a number from 0 to {}.", text, MAX_PORT);
        return -1;
    }
}
