package carousel.service.nozzle.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.SectionValidator;
import java.util.List;

/** Validates the section {@code nozzle} for {@code carousel check}. */
public final class NozzleValidator implements SectionValidator {
    private static final String NOT_CREATED = "nozzle: the interface is not created: ";

    @Override
    public List<String> validate(ClusterConfiguration configuration) {
        try {
            NozzleSettings settings = NozzleSettings.read(
                    configuration.keys(), configuration.local().nodeId());
            boolean hasSection = configuration.keys().keySet().stream().anyMatch(key -> key.startsWith("nozzle."));
            return settings == null && hasSection ? List.of(NOT_CREATED + "nozzle.name is missing") : List.of();
        } catch (NozzleSettings.InvalidSettingsException e) {
            return List.of(NOT_CREATED + e.getMessage());
        }
    }
}
