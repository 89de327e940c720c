package carousel.service.sam.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.sam.Application;
import carousel.api.sam.ResourceLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnitAndLimitKeysTest {
    private static Application parse(String... lines) {
        Map<String, String> keys = new HashMap<>(Map.of("name", "app"));
        for (String line : lines) {
            String[] pair = line.split(": ", 2);
            keys.put(pair[0], pair[1]);
        }
        Application application = ApplicationKeys.parse(keys, (mainClass, classPath, options) -> List.of(mainClass));
        assertEquals(
                application,
                ApplicationKeys.parse(ApplicationKeys.of(application), (mainClass, classPath, options) -> List.of()));
        return application;
    }

    @Test
    void readsLimits() {
        assertEquals(
                new ResourceLimits(512L << 20, 20),
                parse("command: true", "memory_max: 512M", "tasks_max: 20").limits());
        assertEquals(
                2L << 30, parse("command: true", "memory_max: 2 g").limits().memoryBytes());
        for (String value : List.of("512", "0", "-1G", "1.5G", "", "99999999999T", "many")) {
            assertThrows(IllegalArgumentException.class, () -> parse("command: true", "memory_max: " + value), value);
        }
        assertThrows(IllegalArgumentException.class, () -> parse("command: true", "tasks_max: 0"));
    }

    @Test
    void acceptsOnlyTheFullNameOfOneService() {
        for (String unit : List.of("nginx.service", "postgresql@15-main.service", "a\\x2db.service")) {
            assertEquals(Application.ofUnit("app", unit), parse("unit: " + unit));
        }
        for (String unit : List.of("", "nginx", "*.service", "-a.service", "a@.service", "a.socket", "../a.service")) {
            assertThrows(IllegalArgumentException.class, () -> parse("unit: " + unit), unit);
        }
    }

    @Test
    void rejectsSettingsThatAUnitWouldIgnore() {
        for (String line : List.of(
                "command: true",
                "class: Main",
                "arguments: a",
                "user: nobody",
                "working_dir: /",
                "environment.A: b",
                "warn_signal: HUP",
                "memory_max: 1G",
                "tasks_max: 9",
                "final_statuses: 1",
                "spare: yes",
                "health: heartbeat")) {
            assertThrows(IllegalArgumentException.class, () -> parse("unit: a.service", line), line);
        }
    }
}
