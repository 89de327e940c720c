package carousel.service.notify.internal;

import carousel.api.config.SettingsValidator;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Validates {@code etc/carousel.notify.cfg} for {@code carousel check}. */
public final class NotifySettingsValidator implements SettingsValidator {
    @Override
    public String pid() {
        return NotifySettings.PID;
    }

    @Override
    public List<String> validate(Map<String, ?> properties, Path etc) {
        return NotifySettings.of(properties).problems();
    }
}
