package carousel.itest.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.config.internal.keys.TotemKeys;
import carousel.text.value.Key;
import carousel.text.value.KeyTable;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyRowsTest {
    private static final String SOURCE = """
            /** The keys of a web server. */
            final class Example {
                /**
                 * The port, or {@code 0}
                 * for {@code *}.
                 */
                private static final Key PORT =
                        TABLE.add(Key.number("port", 80, 0, 1000));
            """;

    static final class Example {
        static final KeyTable TABLE = new KeyTable("web", "maglev.web.NAME");
        static final Key PORT = TABLE.add(Key.number("port", 80, 0, 1000));

        private Example() {}
    }

    @Test
    void aRowJoinsTheDefinitionAndItsComment() {
        assertEquals(
                List.of("| `web.NAME.port` | 0 to 1000 | 80 | yes | The port, or `0` for `*`. |\n"),
                DefinedKey.of(Example.class.getName(), SOURCE).stream()
                        .map(KeysPage::row)
                        .toList());
    }

    @Test
    void aKeyOfCorosyncHasTheParsersTypeAndReloadRule() {
        assertEquals(
                "| `version` | u32 | required | restart | Text. |\n",
                KeysPage.row(new DefinedKey(TotemKeys.GENERAL, TotemKeys.VERSION, "Text.")));
    }

    @Test
    void hasTheColumnReloadOnlyIfAKeyNeedsIt() {
        DefinedKey port = DefinedKey.of(Example.class.getName(), SOURCE).get(0);
        DefinedKey version = new DefinedKey(TotemKeys.GENERAL, TotemKeys.VERSION, "Text.");

        assertEquals("""
                | Key | Type | Default | Meaning |
                |---|---|---|---|
                | `web.NAME.port` | 0 to 1000 | 80 | The port, or `0` for `*`. |
                """, KeysPage.table(List.of(port)));
        assertTrue(KeysPage.table(List.of(port, version)).contains("| 80 | yes |"));
    }

    @Test
    void rejectsAKeyWithoutAComment() {
        String source = SOURCE.replaceAll("(?s)/\\*\\*\n.*?\\*/", "");
        Exception e =
                assertThrows(IllegalArgumentException.class, () -> DefinedKey.of(Example.class.getName(), source));
        assertTrue(e.toString().contains("The key port in"), e::toString);
    }

    @Test
    void rejectsKeysThatOnlyTheParserOrOnlyABundleKnows() {
        DefinedKey added = new DefinedKey(new KeyTable("nozzle", "nozzle"), Key.text("colour"), "Text.");
        Exception e = assertThrows(IllegalArgumentException.class, () -> KeysPage.checkKnownToParser(List.of(added)));
        assertTrue(e.toString().contains("lacks the defined keys [nozzle.colour]"), e::toString);
        assertTrue(e.toString().contains("nozzle.macaddr"), e::toString);
    }
}
