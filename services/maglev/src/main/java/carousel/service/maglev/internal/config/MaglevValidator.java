package carousel.service.maglev.internal.config;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import java.util.List;
import java.util.Map;

/** Validates the section {@code maglev} for {@code carousel check}. The parser stops at the first mistake. */
public final class MaglevValidator implements SectionValidator {

    @Override
    public List<String> validate(ClusterConfiguration configuration) {
        return validate(configuration.keys());
    }

    /** Validates the keys that begin with {@code maglev.}, and returns the mistakes. */
    public static List<String> validate(Map<String, String> keys) {
        try {
            ConfigurationParser.parse(MapKeys.replicated(keys));
            return List.of();
        } catch (InvalidConfigurationException e) {
            return List.of("maglev: the section is rejected: " + e.reason());
        }
    }
}
