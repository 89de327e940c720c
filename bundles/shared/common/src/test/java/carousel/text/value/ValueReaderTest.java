package carousel.text.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.text.value.ValueReader.Source;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ValueReaderTest {
    private enum Mode {
        PLAIN,
        ROUND_ROBIN
    }

    private static ValueReader<IOException> reader(Source source, String text) {
        return new ValueReader<>(Map.of("a", text), source, (key, value, expected) -> {
            throw new IOException(ValueReader.message(key, value, expected));
        });
    }

    @Test
    void sectionsAndFilesAcceptTheSameBooleans() throws IOException {
        for (Source source : List.of(Source.SECTION, Source.SETTINGS_FILE)) {
            for (String text : List.of("true", "Yes", "ON", "1")) {
                assertTrue(reader(source, text).flag("a", false), text);
            }
            for (String text : List.of("False", "no", "off", "0")) {
                assertFalse(reader(source, text).flag("a", true), text);
            }
        }
    }

    @Test
    void emptyBooleanIsTheDefaultOnlyInAFile() throws IOException {
        assertTrue(reader(Source.SETTINGS_FILE, "").flag("a", true));
        assertThrows(IOException.class, () -> reader(Source.SECTION, "").flag("a", true));
    }

    @Test
    void checksNumbersAndTheirDefaultsAgainstTheLimits() throws IOException {
        for (String text : List.of("5", "+5", "0000000005")) {
            assertEquals(5, reader(Source.SECTION, text).number("a", 1, 5, 5));
        }
        for (String text : List.of("", "0", "10", "-1", "0x5", "5 s", "4294967301", "99999999999999999999")) {
            IOException e = assertThrows(
                    IOException.class, () -> reader(Source.SECTION, text).number("a", 1, 1, 9));
            assertEquals("a is \"" + text + "\", expected a number from 1 to 9", e.getMessage());
        }
        assertThrows(IOException.class, () -> reader(Source.SECTION, "").number("missing", 10, 1, 9));
    }

    @Test
    void replicatedKeysHaveFewerSpellings() throws IOException {
        assertTrue(reader(Source.REPLICATED, "yes").flag("a", false));
        assertThrows(IOException.class, () -> reader(Source.REPLICATED, "on").flag("a", false));
        assertEquals(5, reader(Source.REPLICATED, "000000005").number("a", 1, 1, 9));
        for (String text : List.of("+5", "0000000005")) {
            assertThrows(
                    IOException.class, () -> reader(Source.REPLICATED, text).number("a", 1, 1, 9));
        }
        assertEquals(List.of("x\ty", "z"), reader(Source.REPLICATED, ",x\ty, z").list("a", ""));
        assertEquals(List.of("x", "y", "z"), reader(Source.SECTION, ",x\ty, z").list("a", ""));
    }

    @Test
    void readsChoicesByTheirDashedNames() throws IOException {
        assertEquals(Mode.ROUND_ROBIN, reader(Source.SECTION, "round-robin").choice("a", Mode.PLAIN, Mode.class));
    }

    @Test
    void returnsDefaultsIfTheRejectionReturns() {
        List<String> problems = new ArrayList<>();
        ValueReader<RuntimeException> reader = ValueReader.ofSettings(Map.of("a", "1 x"), problems::add);
        assertTrue(reader.flag("a", true));
        assertEquals(7, reader.number("a", 7, 1, 9));
        assertEquals(List.of(1), reader.numbers("a", 1, 9));
        assertEquals(Mode.PLAIN, reader.choice("a", Mode.PLAIN, Mode.class));
        assertEquals("b", reader.text("a", "b", Pattern.compile("[a-z]"), "a letter"));
        assertFalse(reader.flag("missing", false));
        assertEquals(
                List.of(
                        "a is \"1 x\", expected true or false",
                        "a is \"1 x\", expected a number from 1 to 9",
                        "a is \"x\", expected a number from 1 to 9",
                        "a is \"1 x\", expected one of plain, round-robin",
                        "a is \"1 x\", expected a letter"),
                problems);
        assertEquals(Set.of("a", "missing"), reader.keysRead());
    }
}
