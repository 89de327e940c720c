package carousel.service.mon.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import carousel.itest.doubles.KeyOnlyConfiguration;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResourcesValidatorTest {
    private static final Map<String, String> VALID = Map.of(
            "resources.watchdog_device", "/dev/fake",
            "resources.watchdog_timeout", "120",
            "resources.system.memory_used.max", "95",
            "resources.system.memory_used.poll_period", "500",
            "resources.system.memory_used.recovery", "watchdog");

    private static List<String> validate(Map<String, String> keys) {
        TreeMap<String, CmapValue> values = new TreeMap<>();
        keys.forEach((key, value) -> values.put(
                key,
                key.endsWith("_timeout") || key.endsWith("_period")
                        ? CmapValue.unsigned64(Long.parseLong(value))
                        : CmapValue.of(value)));
        ClusterConfiguration file = KeyOnlyConfiguration.of(Path.of("corosync.conf"), keys);
        return new ResourcesValidator()
                .validate(new ClusterConfiguration(
                        file.file(),
                        file.keys(),
                        values,
                        file.clusterName(),
                        file.totem(),
                        file.knet(),
                        file.interfaces(),
                        file.nodes(),
                        file.localPosition(),
                        file.stateDirectory(),
                        file.system(),
                        file.logging(),
                        file.quorum(),
                        file.access(),
                        file.warnings(),
                        file.key()));
    }

    @Test
    void acceptsAValidSectionAndNone() {
        assertEquals(List.of(), validate(VALID));
        assertEquals(List.of(), validate(Map.of()));
    }

    @ParameterizedTest
    @CsvSource({
        "watchdog_timeout, 121, resources.watchdog_timeout is 121",
        "watchdog_device, off, resources.system.memory_used.recovery is watchdog",
        "system.memory_used.max, 95%, resources.system.memory_used.max is 95%",
        "system.memory_used.poll_period, 499, resources.system.memory_used.poll_period is 499",
        "system.memory_used.recovery, restart, resources.system.memory_used.recovery is restart",
        "system.load_15min.recovery, reboot, resources.system.load_15min.recovery is reboot",
    })
    void namesTheIneffectiveSetting(String key, String value, String setting) {
        Map<String, String> keys = new HashMap<>(VALID);
        keys.put("resources." + key, value);
        assertEquals(
                List.of(setting),
                validate(keys).stream()
                        .map(problem -> problem.substring(0, problem.indexOf(',')))
                        .toList());
    }
}
