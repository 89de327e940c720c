package carousel.service.sam.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import carousel.service.sam.internal.config.ConfigurationSection;
import java.util.List;

/** Validates the section {@code sam} for {@code carousel check}. */
public final class SamValidator implements SectionValidator {
    @Override
    public List<String> validate(ClusterConfiguration configuration) {
        return ConfigurationSection.read(configuration, (mainClass, classPath, options) -> List.of("java", mainClass))
                .rejected()
                .entrySet()
                .stream()
                .map(entry -> "sam: the application " + entry.getKey() + " is not started: " + entry.getValue())
                .toList();
    }
}
