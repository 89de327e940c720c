package carousel.service.maglev.internal.control;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Validates the section {@code maglev} for {@code carousel check}. The parser stops at the first mistake. */
public final class MaglevValidator implements SectionValidator {
    /** Each node has its own hook, so it is not part of the configuration that the nodes agree on. */
    private static final String HOOK = MapKeys.PREFIX + "hook";

    @Override
    public List<String> validate(ClusterConfiguration configuration) {
        SortedMap<String, String> keys = new TreeMap<>();
        configuration.keys().forEach((key, value) -> {
            if (key.startsWith(MapKeys.PREFIX) && !key.equals(HOOK)) {
                keys.put(key.substring(MapKeys.PREFIX.length()), value);
            }
        });
        try {
            ConfigurationParser.parse(keys);
            return List.of();
        } catch (InvalidConfigurationException e) {
            return List.of("maglev: the section is rejected: " + e.reason());
        }
    }
}
