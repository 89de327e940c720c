package carousel.administration.internal;

import carousel.api.config.SettingsValidator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Validates {@code etc/carousel.administration.cfg} and the key file that it names for {@code carousel check}. */
public final class AdministrationValidator implements SettingsValidator {
    @Override
    public String pid() {
        return Settings.PID;
    }

    @Override
    public List<String> validate(Map<String, ?> properties, Path etc) {
        List<String> messages = new ArrayList<>(Settings.unknownKeys(properties));
        try {
            var _ = Settings.of(properties, etc).readKey();
        } catch (AdministrationException e) {
            messages.add(e.reason());
        }
        return messages;
    }
}
