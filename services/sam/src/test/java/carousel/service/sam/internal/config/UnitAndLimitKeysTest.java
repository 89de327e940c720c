package carousel.service.sam.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.sam.Application;
import carousel.api.sam.ResourceLimits;
import carousel.api.sam.Risk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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
    void acceptsARiskOnlyByItsExplicitKey() {
        assertEquals(Set.of(), parse("unit: a.service").acceptedRisks());
        assertEquals(
                Set.of(Risk.MOUNT_ON_EVERY_NODE),
                parse("unit: a.mount", "singleton: no").acceptedRisks());
        assertEquals(
                Set.of(Risk.CONTAINER_OUTSIDE_UNIT, Risk.SINGLETON_ON_DRBD),
                parse("unit: a.service", "accept_risks: Container_Outside_Unit, singleton_on_drbd")
                        .acceptedRisks());
        assertThrows(IllegalArgumentException.class, () -> parse("unit: a.service", "accept_risks: all"));
        assertEquals(
                Set.of(Risk.CONTAINER_OUTSIDE_UNIT),
                parse("command: true", "accept_risks: container_outside_unit").acceptedRisks());
    }

    @Test
    void acceptsOnlyTheFullNameOfAUnit() {
        for (String unit : List.of("nginx.service", "postgresql@15-main.service", "a\\x2db.service")) {
            assertEquals(Application.ofUnit("app", unit), parse("unit: " + unit));
        }
        for (String unit : List.of("", "nginx", "*.service", "-a.service", "a@.service", "a.socket", "../a.service")) {
            assertThrows(IllegalArgumentException.class, () -> parse("unit: " + unit), unit);
        }
    }

    @Test
    void readsAChainWithAnySeparators() {
        Application chain = Application.ofUnit("app", "srv-db.mount db.service");
        assertEquals(List.of("srv-db.mount", "db.service"), chain.units());
        for (String units :
                List.of("srv-db.mount db.service", " srv-db.mount\t db.service ", "srv-db.mount, db.service")) {
            assertEquals(chain, parse("unit: " + units));
        }
        assertEquals(chain.withMountWithoutWatchdog(), parse("unit: " + chain.unit(), "mount_without_watchdog: yes"));
        assertThrows(IllegalArgumentException.class, () -> parse("command: true", "mount_without_watchdog: yes"));
    }

    @Test
    void rejectsRepeatedUnitsAndMountsThatTheHostNeeds() {
        for (String unit :
                List.of("db.service", "-.mount", "var.mount", "var-lib.mount", "proc-x.mount", "a@b.mount")) {
            assertThrows(IllegalArgumentException.class, () -> parse("unit: " + unit + " db.service"), unit);
        }
        assertEquals(
                2, parse("unit: var-lib-postgresql.mount db.service").units().size());
    }

    @Test
    void aSingletonWithAListedMountNeedsAWatchdogOrTheKeyThatAcceptsTheRisk() {
        assertEquals(Set.of("db"), rejected(Map.of()));
        assertEquals(Set.of("db"), rejected(Map.of("resources.watchdog_device", "off")));
        assertEquals(Set.of(), rejected(Map.of("resources.watchdog_device", "/dev/watchdog")));
        assertEquals(Set.of(), rejected(Map.of("sam.application.0.mount_without_watchdog", "yes")));
        assertEquals(Set.of(), rejected(Map.of("sam.application.0.unit", "db.service")));
    }

    private static Set<String> rejected(Map<String, String> changes) {
        TreeMap<String, String> keys = new TreeMap<>(Map.of(
                "sam.application.0.name", "db",
                "sam.application.0.unit", "srv.mount db.service",
                "sam.application.0.singleton", "yes"));
        keys.putAll(changes);
        return ConfigurationSection.read(keys, true, (mainClass, classPath, options) -> List.of())
                .rejected()
                .keySet();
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
