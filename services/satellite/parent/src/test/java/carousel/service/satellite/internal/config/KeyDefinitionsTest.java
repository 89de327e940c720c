package carousel.service.satellite.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.text.net.SatelliteSection;
import carousel.text.value.Key;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the parser honours the definitions of the keys. */
class KeyDefinitionsTest {
    static List<Key> rows() {
        return Stream.concat(SatelliteSection.KEYS.keys().stream(), SatelliteSettings.SATELLITE_KEYS.keys().stream())
                .toList();
    }

    private static SatelliteSettings parse(String key, @Nullable String value) {
        TreeMap<String, String> keys =
                new TreeMap<>(Map.of("satellites.edge.nodeid", "1001", "satellites.edge.address", "10.0.0.21"));
        keys.compute("satellites.edge." + key, (name, before) -> value);
        return SatelliteSettings.of(keys, Set.of(1));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void omittingAKeyHasTheDefinedEffect(Key row) {
        SatelliteSettings omitted = parse(row.name(), null);
        boolean isRequired = row.defaultInWords().equals("required");
        assertEquals(isRequired, omitted.satellites().isEmpty());
        if (row.type().kind() == Key.Kind.LIST) {
            Satellite satellite = List.copyOf(omitted.satellites().values()).get(0);
            assertEquals(List.of(), satellite.parents());
            assertEquals(List.of(), satellite.cmapRead());
        } else if (!isRequired) {
            String value = row.name().equals("count") ? "1" : row.defaultValue();
            assertEquals(omitted, parse(row.name(), value));
        }
    }

    @ParameterizedTest
    @MethodSource("rows")
    void aValueIsCheckedAndTakesEffect(Key row) {
        String key = row.name();
        SatelliteSettings changed = parse(key, key.equals("address") ? "edge.example" : "2");
        assertEquals(List.of(), changed.problems());
        assertNotEquals(parse(key, null).satellites(), changed.satellites());
        String invalid = key.equals("parents") ? "99999999999" : "?"; // any other text could be a node's name
        assertTrue(parse(key, invalid).problems().toString().contains(key + " is \"" + invalid + "\", expected"));
    }

    static List<Key> rebalancingRows() {
        return SatelliteSettings.REBALANCE_KEYS.keys();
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
    void rebalancingHasTheDefinedDefaultsAndStopsOnAnInvalidValue(Key row) {
        String key = "satellites." + row.name();
        assertEquals(
                SatelliteSettings.of(new TreeMap<>(), Set.of()),
                SatelliteSettings.of(new TreeMap<>(Map.of(key, row.defaultValue())), Set.of()));
        String value = row.name().equals("rebalance") ? "2" : "0";
        SatelliteSettings invalid = SatelliteSettings.of(new TreeMap<>(Map.of(key, value)), Set.of());
        assertTrue(invalid.problems().toString().contains(key + " is \"" + value + "\", expected"));
        assertFalse(invalid.rebalance().isEnabled());
    }
}
