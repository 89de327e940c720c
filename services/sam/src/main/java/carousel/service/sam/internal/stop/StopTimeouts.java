package carousel.service.sam.internal.stop;

import carousel.api.sam.Application;

/**
 * Decides how long an application may take to stop before the node kills it. A {@code stop_timeout} applies to every
 * stop. Without that key, a planned stop has more time than one after a fault.
 *
 * <p>The node does not read {@code TimeoutStopSec}. In a planned stop it waits while systemd applies that setting, so a
 * unit gets exactly systemd's time: for each of its stop phases, with its extensions, and from its current file.
 */
public final class StopTimeouts {
    /**
     * The limit of a planned stop of all units of an application together. It leaves a third of the 30 minutes after
     * which systemd forces a reboot.
     */
    public static final long MAX_UNITS_MILLIS = 20 * 60_000;

    /** The limit of a planned stop of a command, which is systemd's default for a unit. */
    public static final long COMMAND_MILLIS = 90_000;

    private StopTimeouts() {}

    /** Returns the time for a stop that no fault of the application, its disk or the quorum has caused. */
    public static long plannedMillis(Application settings) {
        if (!hasDefault(settings)) {
            return settings.stopTimeoutMillis();
        }
        return settings.unit().isEmpty() ? COMMAND_MILLIS : MAX_UNITS_MILLIS;
    }

    /** Returns the time for a stop after a fault, which delays the recovery. A loss of quorum allows even less. */
    public static long afterFaultMillis(Application settings) {
        return hasDefault(settings) ? Application.STOP_TIMEOUT_MILLIS : settings.stopTimeoutMillis();
    }

    private static boolean hasDefault(Application settings) {
        return settings.stopTimeoutMillis() == Application.STOP_TIMEOUT_OF_UNITS;
    }
}
