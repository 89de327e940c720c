package carousel.service.sam.internal.config;

import carousel.api.sam.Application;
import carousel.api.sam.Health;
import carousel.service.sam.internal.disk.MountPoints;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks the settings of an application that consists of systemd units. */
final class UnitKeys {
    private static final int MAX_UNITS = 32;

    /** Leaves out the wildcards that systemctl would expand, and templates without an instance. */
    private static final Pattern UNIT =
            Pattern.compile("(?=.{0,230}$)\\w[\\w:.\\\\-]*((@[\\w:.\\\\-]+)?\\.service|\\.mount)");

    private UnitKeys() {}

    /** Returns a list with single spaces, so that a change of the separators does not restart the application. */
    static String normalise(String units) {
        return units.replaceAll("[\\s,]+", " ").strip();
    }

    /** Throws {@link IllegalArgumentException} for an invalid name, and for settings that belong in a unit. */
    static void check(Application application) {
        List<String> units = application.units();
        if (units.size() > MAX_UNITS) {
            throw new IllegalArgumentException("it has " + units.size() + " units, expected at most " + MAX_UNITS);
        }
        Set<String> seen = new HashSet<>();
        for (String unit : units.isEmpty() ? List.of("") : units) {
            if (!UNIT.matcher(unit).matches()) {
                throw new IllegalArgumentException("its unit is \"" + unit + "\", expected the full name of a systemd"
                        + " service or mount, such as nginx.service or srv-db.mount");
            }
            if (!seen.add(unit)) {
                throw new IllegalArgumentException("its unit " + unit + " is listed twice");
            }
            if (MountPoints.isMount(unit) && MountPoints.belongsToHost(unit)) {
                throw new IllegalArgumentException(
                        "its unit " + unit + " is a mount that the host needs; mount the disk further down");
            }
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
