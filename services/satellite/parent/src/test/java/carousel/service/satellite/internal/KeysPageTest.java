package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.ManualPage;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.config.SatelliteSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the table of keys in docs/satellites.md against the parser. */
class KeysPageTest {
    static Stream<Map.Entry<String, String>> rows() throws IOException {
        return ManualPage.defaults("satellites.md", "## Set up").entrySet().stream();
    }

    private static SatelliteSettings parse(String key, @Nullable String value) {
        TreeMap<String, String> keys =
                new TreeMap<>(Map.of("satellites.edge.nodeid", "1001", "satellites.edge.address", "10.0.0.21"));
        keys.compute("satellites.edge." + key, (name, before) -> value);
        return SatelliteSettings.of(keys, Set.of(1));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void omittingAKeyHasTheDocumentedEffect(Map.Entry<String, String> row) {
        SatelliteSettings omitted = parse(row.getKey(), null);
        assertEquals(row.getValue().equals("<required>"), omitted.satellites().isEmpty());
        if (row.getValue().equals("<none>")) {
            Satellite satellite = List.copyOf(omitted.satellites().values()).get(0);
            assertEquals(List.of(), satellite.parents());
            assertEquals(Satellite.Grants.NONE, satellite.grants());
        } else if (!row.getValue().equals("<required>")) {
            assertEquals(omitted, parse(row.getKey(), row.getValue()));
        }
    }

    @ParameterizedTest
    @MethodSource("rows")
    void aValueIsCheckedAndTakesEffect(Map.Entry<String, String> row) {
        String key = row.getKey();
        SatelliteSettings changed = parse(key, key.equals("address") ? "edge.example" : "2");
        assertEquals(List.of(), changed.problems());
        assertNotEquals(parse(key, null).satellites(), changed.satellites());
        assertTrue(parse(key, "?").problems().toString().contains(key + " is \"?\", expected"));
    }

    static Stream<Map.Entry<String, String>> rebalancingRows() throws IOException {
        return ManualPage.defaults("satellites.md", "### Automatic rebalancing").entrySet().stream();
    }

    @ParameterizedTest
    @CsvSource({"TRUE, true", "1, true", "False, false", "0, false"})
    void rebalanceAcceptsTheDocumentedBooleans(String text, boolean expected) {
        SatelliteSettings settings =
                SatelliteSettings.of(new TreeMap<>(Map.of("satellites.rebalance", text)), Set.of());
        assertTrue(settings.problems().isEmpty(), settings.problems()::toString);
        assertEquals(expected, settings.rebalance().isEnabled());
    }

    @ParameterizedTest
    @MethodSource("rebalancingRows")
    void rebalancingHasTheDocumentedDefaultsAndStopsOnAnInvalidValue(Map.Entry<String, String> row) {
        String key = "satellites." + row.getKey();
        assertEquals(
                SatelliteSettings.of(new TreeMap<>(), Set.of()),
                SatelliteSettings.of(new TreeMap<>(Map.of(key, row.getValue())), Set.of()));
        String value = row.getKey().equals("rebalance") ? "2" : "0";
        SatelliteSettings invalid = SatelliteSettings.of(new TreeMap<>(Map.of(key, value)), Set.of());
        assertTrue(invalid.problems().toString().contains(key + " is \"" + value + "\", expected"));
        assertFalse(invalid.rebalance().isEnabled());
    }
}
