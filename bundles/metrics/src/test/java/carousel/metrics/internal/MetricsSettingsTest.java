package carousel.metrics.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class MetricsSettingsTest {
    private final List<String> problems = new ArrayList<>();

    private MetricsSettings read(Map<String, String> properties) {
        return MetricsSettings.of(properties, problems::add);
    }

    @Test
    void ignoresByteOrderMarkAndWhitespace() {
        assertEquals(
                new MetricsSettings("127.0.0.1", OptionalInt.of(9666), List.of(), true),
                read(Map.of("service.pid", "carousel.metrics", "osgi.ds.satisfying.condition.target", "(a=b)")));
        MetricsSettings expected = new MetricsSettings("::1", OptionalInt.of(9705), List.of(), false);
        for (String mark : List.of("", "\ufeff", "\u00ef\u00bb\u00bf")) {
            assertEquals(
                    expected,
                    read(Map.of(mark + "http.port", "9705 ", "http.address", "::1\t", "jmx.enabled", "false ")));
        }
        assertEquals(
                List.of("a.example", "b"),
                read(Map.of("http.hosts", "A.example, b")).httpHosts());
        assertEquals(List.of(), problems);
    }

    @Test
    void acceptsTheBooleansOfAllSettings() {
        for (String on : List.of("true", "Yes", "on", "1")) {
            assertTrue(read(Map.of("jmx.enabled", on)).isJmxEnabled());
        }
        for (String off : List.of("false", "No", "off", "0")) {
            assertFalse(read(Map.of("jmx.enabled", off)).isJmxEnabled());
        }
        assertEquals(List.of(), problems);
    }

    @Test
    void reportsInvalidSettings() {
        assertEquals(OptionalInt.empty(), read(Map.of("http.port", "97x")).httpPort());
        assertEquals(OptionalInt.of(9666), read(Map.of("http.prot", "9700")).httpPort());
        assertEquals(OptionalInt.empty(), read(Map.of("http.enabled", "flase")).httpPort());
        assertEquals(List.of(), read(Map.of("http.hosts", "a:80")).httpHosts());
        assertEquals(
                List.of(
                        "http.port is 97x, expected a number from 0 to 65535; metrics are not served over HTTP",
                        "the key \"http.prot\" is unknown; the keys are http.address, http.enabled, http.hosts,"
                                + " http.port, jmx.enabled",
                        "http.enabled is \"flase\", expected true or false",
                        "http.hosts has \"a:80\", expected a host name without a port, or *"),
                problems);
    }
}
