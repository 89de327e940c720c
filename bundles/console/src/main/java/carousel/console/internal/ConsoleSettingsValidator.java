package carousel.console.internal;

import carousel.api.config.SettingsValidator;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Validates {@code etc/carousel.console.cfg} and its keystore for {@code carousel check}. Like the console, it stops at the first mistake. */
public final class ConsoleSettingsValidator implements SettingsValidator {
    @Override
    public String pid() {
        return ConsoleSettings.PID;
    }

    @Override
    public List<String> validate(Map<String, ?> properties, Path etc) {
        try {
            ConsoleSettings settings = ConsoleSettings.of(properties, etc);
            if (settings.enabled()) {
                ServerNames.of(settings);
            }
            return List.of();
        } catch (Refusal e) {
            return List.of(
                    Refusal.sentence(e).replace(ConsoleSettings.FILE + ": ", "").replaceFirst("\\.$", ""));
        }
    }
}
