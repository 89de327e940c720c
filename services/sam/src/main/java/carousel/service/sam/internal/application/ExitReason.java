package carousel.service.sam.internal.application;

import carousel.api.sam.Application;
import carousel.service.sam.internal.host.ExitReport;
import java.util.List;
import java.util.Set;

/** Describes why an instance has exited, as the rest of a sentence that begins with the application's name. */
final class ExitReason {
    /** Java reports a process that was killed by signal N with the exit status 128 + N. */
    private static final int SIGNAL_STATUS_BASE = 128;

    private static final int MAX_SIGNAL = 64;

    /** CHLD, CONT, STOP, TSTP, TTIN, TTOU, URG and WINCH never terminate a process. */
    private static final Set<Integer> HARMLESS_SIGNALS = Set.of(17, 18, 19, 20, 21, 22, 23, 28);

    /** The status of {@code unit.sh} if the first unit has failed. The following units have the following values. */
    private static final int FIRST_UNIT_FAILED_STATUS = 64;

    private static final int NOT_RESERVED_STATUS = 63;
    private static final int NOT_RELOADED_STATUS = 62;
    private static final int NOT_RECORDED_STATUS = 61;

    private ExitReason() {}

    static String of(Application settings, int status, ExitReport report) {
        List<String> units = settings.units();
        if (!units.isEmpty() && status == 0) {
            return "exited, because " + (units.size() == 1 ? units.get(0) : "one of its units") + " has stopped";
        }
        if (settings.reservesDisks() && status == NOT_RESERVED_STATUS) {
            return "exited, because it could not get or keep the reservation of its disks";
        }
        if (!units.isEmpty() && status == NOT_RELOADED_STATUS) {
            return "exited, because \"lvchange --refresh\" has failed for a logical volume that was already active";
        }
        if (!units.isEmpty() && status == NOT_RECORDED_STATUS) {
            return "could not start, because the node cannot write to /run, which may be full";
        }
        int index = status - FIRST_UNIT_FAILED_STATUS;
        if (index >= 0 && index < units.size()) {
            return "exited, because " + units.get(index) + " has failed";
        }
        if (isBackgrounded(status, report)) {
            return "went into the background, so its processes were stopped";
        }
        int signal = status - SIGNAL_STATUS_BASE;
        // A normal exit with such a status looks the same.
        return signal > 0 && signal <= MAX_SIGNAL && !HARMLESS_SIGNALS.contains(signal)
                ? "was killed by signal " + signal
                : "exited with status " + status;
    }

    /** Returns whether the command seems to be a daemon, which starts another process and then reports success. */
    static boolean isBackgrounded(int status, ExitReport report) {
        return status == 0 && report.leftovers() > 0;
    }

    /** Returns an addition that names the resource which the instance has exhausted, or an empty string. */
    static String shortage(ExitReport report) {
        if (report.lackedMemory()) {
            return " after it ran out of memory";
        }
        return report.lackedTasks() ? " after it reached its task limit" : "";
    }
}
