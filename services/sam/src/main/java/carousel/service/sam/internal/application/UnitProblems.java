package carousel.service.sam.internal.application;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.service.sam.internal.disk.MountPoints;
import carousel.text.Printable;
import java.util.List;
import java.util.Optional;

/** Describes the problems of applications that consist of systemd units. */
public final class UnitProblems {
    /** Without a watchdog, a reboot would let a successor start while this host still waits for its disk. */
    static final String LAST_RESORT = "If that fails, cut this host's power.";

    public static final String STARTS_BY_ITSELF = "unit_starts_by_itself";

    static final String MOUNT_NOT_RELEASED = "mount_not_released";

    private UnitProblems() {}

    /** {@code users} names the processes that have kept a mount busy. */
    static Problem notReleased(String name, String unit, List<String> users) {
        boolean isMount = MountPoints.isMount(unit);
        return new Problem(
                Severity.CRITICAL,
                isMount ? MOUNT_NOT_RELEASED : "application_unkillable",
                name,
                "Application " + name + " has stopped, but " + unit
                        + (isMount ? " cannot be unmounted, or its disk is still in use." : " has not been released.")
                        + (isMount && !users.isEmpty() ? " It was used by " + list(users) + "." : ""),
                "Until then, it does not restart, and moves only after a failure with disk_reservation."
                        + " Read \"journalctl -u " + unit + "\", and "
                        + (isMount
                                ? "look for a stalled disk, or an NFS export, loop device or swap file on it."
                                        + " If you undo a standby or disable, it starts again here."
                                : "check that its disks work and are not frozen. If its stop command has failed, undo what it set up, and run"
                                        + " \"systemctl reset-failed " + unit + "\".")
                        + " " + LAST_RESORT);
    }

    static Problem usersEnded(String name, List<String> users) {
        return new Problem(
                Severity.NOTE,
                "mount_users_ended",
                name,
                "The stop of application " + name + " has ended processes that kept its disk busy: " + list(users)
                        + ".",
                "Repeat their work if necessary. \"journalctl -t carousel\" lists all of them.");
    }

    /** Describes a move that could not unmount, as a predicate about the application. */
    static String moveFailure(Optional<UnitRelease> blocked) {
        List<String> users = blocked.map(UnitRelease::mountUsers).orElse(List.of());
        return "could not leave this node, because its disk stayed in use by "
                + (users.isEmpty() ? "" : list(users) + ", or by ")
                + "the kernel, as for a loop device or an NFS export";
    }

    static String list(List<String> users) {
        return Printable.masked(String.join(", ", users));
    }

    static Problem releaseUnknown(String name, String reason) {
        return new Problem(
                Severity.CRITICAL,
                "application_unkillable",
                name,
                "The node cannot make sure that the units of application " + name + " have stopped: " + reason + ".",
                "It does not restart or move until then. Check that \"systemctl status\" works. " + LAST_RESORT);
    }

    static Problem notRestricted(String name, String reason) {
        return new Problem(
                Severity.WARNING,
                STARTS_BY_ITSELF,
                name,
                "systemd can start application " + name + " on a node that must not run it: " + reason + ".",
                "Correct this. Until then, this node does not start it. Disable its units, and start nothing that needs them.");
    }

    static Problem watchdogMissing(String name, List<String> mounts) {
        return new Problem(
                Severity.WARNING,
                "watchdog_missing",
                name,
                "Singleton " + name + " mounts " + String.join(", ", mounts)
                        + ", but no watchdog is armed, so it cannot run on this node.",
                "Set resources.watchdog_device, check that the device exists and that systemd does not hold it for"
                        + " RuntimeWatchdogSec, and restart the node. If the disk is not shared, you can set"
                        + " mount_without_watchdog: yes instead.");
    }
}
