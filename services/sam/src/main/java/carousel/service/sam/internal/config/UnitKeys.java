package carousel.service.sam.internal.config;

import carousel.api.sam.Application;
import carousel.api.sam.Health;
import java.util.regex.Pattern;

/** Checks the settings of an application that is a systemd unit. */
final class UnitKeys {
    /** Leaves out the wildcards that systemctl would expand, and templates without an instance. */
    private static final Pattern SERVICE = Pattern.compile("(?=.{0,230}$)\\w[\\w:.\\\\-]*(@[\\w:.\\\\-]+)?\\.service");

    private UnitKeys() {}

    /** Throws {@link IllegalArgumentException} for an invalid name, and for settings that belong in the unit. */
    static void check(Application application) {
        if (!SERVICE.matcher(application.unit()).matches()) {
            throw new IllegalArgumentException("its unit is \"" + application.unit()
                    + "\", expected the full name of a systemd service, such as nginx.service");
        }
        reject(!application.user().isEmpty(), "user");
        reject(application.workingDirectory() != null, "working_dir");
        reject(!application.environment().isEmpty(), "environment");
        reject(!application.warningSignal().equals("TERM"), "warn_signal");
        reject(application.limits().memoryBytes() != 0, "memory_max");
        reject(application.limits().tasks() != 0, "tasks_max");
        reject(!application.restarts().finalStatuses().isEmpty(), "final_statuses");
        reject(application.hasSpare(), "spare");
        reject(application.health() instanceof Health.Heartbeat, "health: heartbeat");
    }

    private static void reject(boolean isSet, String setting) {
        if (isSet) {
            throw new IllegalArgumentException(
                    setting + " cannot be used with unit, because systemd starts the processes; remove it");
        }
    }
}
