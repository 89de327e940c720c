package carousel.service.sam.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.sam.Application;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that the parser honours the definitions of the keys. */
class SamKeysTest {
    /** Returns the fewest settings that allow {@code key}. The key {@code interval} needs a health check. */
    private static Map<String, String> base(String key) {
        Map<String, String> keys = new HashMap<>(Map.of("name", "app", "command", "true"));
        if (key.equals("interval")) {
            keys.put("health", "heartbeat");
        }
        if (key.equals("fall")) {
            keys.put("health", "command true");
        } else if (key.equals("disk_timeout")) {
            keys.remove("command");
            keys.put("unit", "srv.mount");
        }
        return keys;
    }

    private static Map<String, String> defaults() {
        Map<String, String> defaults = new HashMap<>();
        SamKeys.TABLE.keys().forEach(key -> defaults.put(key.name(), key.defaultValue()));
        return defaults;
    }

    private static Application parse(Map<String, String> keys) {
        return ApplicationKeys.parse(keys, (mainClass, classPath, options) -> List.of("java", mainClass));
    }

    private static Application with(String key, String value) {
        Map<String, String> keys = base(key);
        keys.put(key, value);
        return parse(keys);
    }

    @Test
    void omittingAKeyGivesTheDefinedDefault() {
        Map<String, String> defined = defaults();
        for (String key : ApplicationKeys.of(parse(base("interval"))).keySet()) {
            if (!base("").containsKey(key)) {
                String actual = ApplicationKeys.of(parse(base(key))).getOrDefault(key, "");
                assertEquals(actual, defined.get(key), key);
            }
        }
        assertEquals("required", SamKeys.NAME.defaultInWords());
        assertThrows(IllegalArgumentException.class, () -> parse(Map.of("command", "true")));
    }

    @Test
    void durationsAndCountsTakeOnlyNumbersAndChangeTheSettings() {
        Map<String, String> numeric = defaults();
        numeric.values().removeIf(value -> !value.matches("[0-9]+"));
        assertFalse(numeric.isEmpty());
        numeric.forEach((key, value) -> {
            assertThrows(IllegalArgumentException.class, () -> with(key, "many"), key);
            // A reload restarts exactly those applications whose settings differ.
            assertNotEquals(parse(base(key)), with(key, Long.toString(Long.parseLong(value) + 1)), key);
        });
    }
}
