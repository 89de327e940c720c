package carousel.console.internal.web;

import carousel.api.config.SettingsValidator;
import carousel.console.internal.support.ConsoleException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Validates {@code etc/carousel.console.cfg} and its keystore for {@code carousel check}. Like the console, it stops at
 * the first mistake.
 */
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
        } catch (ConsoleException e) {
            return List.of(ConsoleException.messageOf(e)
                    .replace(ConsoleSettings.FILE + ": ", "")
                    .replaceFirst("\\.$", ""));
        }
    }
}
