package carousel.service.sam.internal.application;

import carousel.api.diagnosis.Problem;
import carousel.api.diagnosis.Problem.Severity;
import carousel.service.sam.internal.disk.Disk;
import carousel.text.Printable;
import java.util.List;
import java.util.Optional;

/** Describes the problems of a singleton's disks. */
final class DiskProblems {
    private static final String REPAIR_PATH = "Repair this node's path to the disk.";

    private DiskProblems() {}

    static Problem inUse(String name, Disk disk, Optional<String> mountPoint) {
        return withoutInstance(
                name,
                disk
                        + mountPoint
                                .map(point -> " is mounted on " + Printable.masked(point))
                                .orElse(" is in use, for example by fsck, multipath or a hidden mount"));
    }

    /** The advice avoids an unmount next to another owner, which would write outdated metadata over that node's. */
    static Problem withoutInstance(String name, String use) {
        return new Problem(
                Severity.CRITICAL,
                "mount_without_singleton",
                name,
                use + ", although this node does not run singleton " + name + ".",
                "No node starts the singleton until you unmount or free the disk. But if it is mounted for writing while another node"
                        + " runs the singleton, do not unmount it: cut this host's power, back the data up, and then disable the"
                        + " singleton and check the file system.");
    }

    static Problem unavailable(String name, Disk disk, String reason) {
        return new Problem(
                Severity.WARNING,
                "disk_unavailable",
                name,
                "Singleton " + name + " has lost redundancy, because this node cannot read " + disk + ": " + reason
                        + ".",
                REPAIR_PATH);
    }

    static Problem unreadableOnOwner(String name, Disk disk, String reason, boolean hasTimedOut) {
        return new Problem(
                hasTimedOut ? Severity.CRITICAL : Severity.WARNING,
                "disk_failed",
                name,
                "The owner of singleton " + name + " cannot read " + disk + ": " + reason + ".",
                REPAIR_PATH + " After disk_timeout, the singleton moves if another node is ready for it.");
    }

    static Problem aborted(String name, Disk disk) {
        return new Problem(
                Severity.CRITICAL,
                "disk_failed",
                name,
                "The file system of singleton " + name + " on " + disk + " has become read-only.",
                "The singleton restarts unless it is frozen. If this recurs, disable it and check the file system.");
    }

    static Problem full(String name, Disk disk, String detail) {
        return new Problem(
                Severity.WARNING,
                "disk_full",
                name,
                "The file system of singleton " + name + " on " + disk + " is full or nearly full: " + detail + ".",
                "Enlarge it, or move files away that the service does not use. Never delete a database's own logs.");
    }

    static Problem notReserved(String name, String reason) {
        return new Problem(
                Severity.WARNING,
                "reservation_failed",
                name,
                "Singleton " + name + " could not get or keep its disks on this node: " + Printable.masked(reason)
                        + ".",
                "\"sg_persist --read-keys DEVICE\" shows the registered keys. Remove disk_reservation if the disk does not"
                        + " support it.");
    }

    static Problem reservationUnproven(String name, String reason) {
        return new Problem(
                Severity.WARNING,
                "reservation_unproven",
                name,
                "This node cannot show that the reservation of singleton " + name + " works: "
                        + Printable.masked(reason) + ".",
                "Each server needs its own connection to a disk that enforces SCSI-3 persistent reservations. Otherwise,"
                        + " remove disk_reservation.");
    }

    static Problem pathsUnused(String name, List<String> paths) {
        return new Problem(
                Severity.WARNING,
                "disk_path_unused",
                name,
                "Singleton " + name + " does not use the path " + String.join(", ", paths)
                        + ", which was not available when it reserved its disks.",
                "When the path works, restart or move the singleton.");
    }

    static Problem unchecked(String name, Disk disk, String reason) {
        return new Problem(
                Severity.WARNING,
                "disk_unchecked",
                name,
                "This node cannot check " + disk + " for singleton " + name + ": " + reason + ".",
                "Check that systemd-run and dd work, and that no setting of corosync.service denies access to the device.");
    }
}
