package carousel.metrics.internal;

import carousel.api.config.SettingsValidator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Validates {@code etc/carousel.metrics.cfg} for {@code carousel check}. */
public final class MetricsSettingsValidator implements SettingsValidator {
    @Override
    public String pid() {
        return MetricsSettings.PID;
    }

    @Override
    public List<String> validate(Map<String, ?> properties, Path etc) {
        List<String> problems = new ArrayList<>();
        MetricsSettings.of(properties, problems::add);
        return problems;
    }
}
