package carousel.text.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyTest {
    private static final Key PORT = Key.number("port", 80, 1, 1000);

    private final List<String> problems = new ArrayList<>();

    private ValueReader<RuntimeException> reader(Map<String, String> values) {
        return ValueReader.ofSettings(values, problems::add);
    }

    @Test
    void aMissingKeyHasItsDefault() {
        ValueReader<RuntimeException> empty = reader(Map.of());
        assertEquals(80, empty.number(PORT));
        assertEquals(443, empty.number(PORT.withDefault(443)));
        assertTrue(empty.flag(Key.flag("enabled", true)));
        assertEquals(List.of("a", "b"), empty.list(Key.list("names", "a, b")));
        assertEquals(ChronoUnit.HALF_DAYS, empty.choice(Key.choice("unit", ChronoUnit.HALF_DAYS), ChronoUnit.class));
        assertEquals(List.of(), problems);
    }

    @Test
    void aKeyInASectionKeepsItsLimits() {
        ValueReader<RuntimeException> values = reader(Map.of("a.port", "1000", "b.port", "1001"));
        assertEquals(1000, values.number(PORT.in("a.")));
        assertEquals(80, values.number(PORT.in("b.")));
        assertEquals(List.of("b.port is \"1001\", expected a number from 1 to 1000"), problems);
    }

    @Test
    void aTableNamesItsKeysWithinTheSection() {
        KeyTable table = new KeyTable("web", "web");
        table.add(PORT);
        table.add(Key.text("web.root"));
        table.add(Key.text("webhook"));
        assertEquals(List.of("port", "root", "webhook"), table.names());
    }
}
