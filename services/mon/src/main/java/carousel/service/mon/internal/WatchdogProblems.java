package carousel.service.mon.internal;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.api.internal.os.SystemCallException;
import carousel.api.os.FileErrors;

/** The watchdog's entries in the list of problems. The log uses the same sentences. */
final class WatchdogProblems {
    private static final int EBUSY = 16;

    private WatchdogProblems() {}

    static String logLine(Problem problem) {
        return problem.message() + " " + problem.advice();
    }

    static boolean isBusy(Exception failure) {
        return failure instanceof SystemCallException call && call.errno() == EBUSY;
    }

    static Problem cannotOpen(String path, Exception failure) {
        return unavailable(
                path,
                FileErrors.reason(failure),
                isBusy(failure)
                        ? "Another program has the device. systemd takes it if RuntimeWatchdogSec is set: set"
                                + " RuntimeWatchdogSec=off in /etc/systemd/system.conf and its drop-ins, run"
                                + " \"systemctl daemon-reexec\", and restart the node. If a program such as sbd needs"
                                + " the device, set resources.watchdog_device to another one."
                        : "Load the watchdog's driver or correct resources.watchdog_device, and restart the node.");
    }

    static Problem noNativeBundle(String path) {
        return unavailable(path, "the bundle carousel.native is not running", "Start that bundle.");
    }

    private static Problem unavailable(String path, String reason, String advice) {
        return new Problem(
                Severity.WARNING,
                "watchdog_unavailable",
                "",
                "Watchdog " + path + " cannot be opened, so the node runs without a watchdog: " + reason + ".",
                advice);
    }

    static Problem noKeeper(String reason) {
        return new Problem(
                Severity.WARNING,
                "watchdog_unprotected",
                "",
                "Cannot start the process that keeps the watchdog open after a crash, so a reboot could cancel a reset: "
                        + reason + ".",
                "Check that bash is installed and that systemd responds. The node keeps trying.");
    }

    static Problem keepaliveFailed(String path, String reason) {
        return new Problem(
                Severity.CRITICAL,
                "watchdog_failing",
                "",
                "Cannot send a keepalive to the watchdog " + path + ": " + reason + ".",
                "If the machine is not reset, the device is broken. Put the node in standby, and reboot the machine"
                        + " only after its singletons have moved.");
    }

    static Problem resetPending(String reason) {
        return new Problem(
                Severity.CRITICAL,
                "watchdog_reset_pending",
                "",
                "The watchdog gets no keepalives and is about to reset the machine, because " + reason + ".",
                "Wait for the reset.");
    }
}
