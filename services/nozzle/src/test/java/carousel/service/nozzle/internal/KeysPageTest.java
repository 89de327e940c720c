package carousel.service.nozzle.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.ManualPage;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Checks the section {@code nozzle} in docs/configuration-keys.md against the parser. */
class KeysPageTest {
    @Test
    void omittingTheMacAddressGivesTheDocumentedDefault() throws Exception {
        Map<String, String> keys =
                new HashMap<>(Map.of("nozzle.name", "noz", "nozzle.ipaddr", "10.1.0.0", "nozzle.ipprefix", "24"));
        NozzleSettings omitted = Objects.requireNonNull(NozzleSettings.read(keys, 1));
        keys.put(
                "nozzle.macaddr",
                ManualPage.defaults("configuration-keys.md", "## nozzle").getOrDefault("macaddr", ""));

        assertEquals(omitted, NozzleSettings.read(keys, 1));
    }
}
