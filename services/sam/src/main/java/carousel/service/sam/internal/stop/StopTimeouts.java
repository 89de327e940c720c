package carousel.service.sam.internal.stop;

import carousel.api.sam.Application;

/**
 * Decides how long an application may take to stop before the node kills it. A {@code stop_timeout} applies to every
 * stop. Units without that key have two times.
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

    private StopTimeouts() {}

    /** Returns the time for a stop that an administrator has caused. */
    public static long plannedMillis(Application settings) {
        return isLeftToSystemd(settings) ? MAX_UNITS_MILLIS : settings.stopTimeoutMillis();
    }

    /** Returns the time for a stop after a fault, which delays the recovery. A loss of quorum allows even less. */
    public static long afterFaultMillis(Application settings) {
        return isLeftToSystemd(settings) ? Application.STOP_TIMEOUT_MILLIS : settings.stopTimeoutMillis();
    }

    private static boolean isLeftToSystemd(Application settings) {
        return settings.stopTimeoutMillis() == Application.STOP_TIMEOUT_OF_UNITS;
    }
}
