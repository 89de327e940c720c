package carousel.service.sam.internal.disk;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.service.sam.internal.disk.Reservations.Leftover;
import carousel.text.Printable;
import java.util.Optional;

/** Describes the problems of a singleton's disks. */
public final class DiskProblems {
    private static final String REPAIR_PATH = "Repair this node's path to the disk.";
    private static final String REVEAL_VOLUME = "If the path works, LVM hides the volume. If this node has a devices"
            + " file, add each disk with \"lvm lvmdevices --adddev DISK\"; otherwise check the filters in lvm.conf. If the"
            + " volume group has another host's system id, run \"vgchange --systemid '' GROUP\" on that host.";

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
    public static Problem withoutInstance(String name, String use) {
        return new Problem(
                Severity.CRITICAL,
                "mount_without_singleton",
                name,
                use + ", although this node does not run singleton " + name + ".",
                "No node starts the singleton until you unmount or free the disk. But if it is mounted for writing while another node"
                        + " runs the singleton, do not unmount it: cut this host's power, back the data up, and then disable the"
                        + " singleton and check the file system.");
    }

    /** {@code isVolume} is whether LVM lacks a disk of the volume, which its own settings can cause. */
    static Problem unavailable(String name, Disk disk, String reason, boolean isVolume) {
        return new Problem(
                Severity.WARNING,
                "disk_unavailable",
                name,
                "Singleton " + name + " has lost redundancy, because this node cannot read " + disk + ": " + reason
                        + ".",
                isVolume ? REPAIR_PATH + " " + REVEAL_VOLUME : REPAIR_PATH);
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
                "The file system of singleton " + name + " on " + disk + " has shut down or become read-only.",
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
                        + " support it. docs/features/shared-disks.md shows how to clear a reservation.");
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

    static Problem foreignKey(String name, String keyAndDisk) {
        return new Problem(
                Severity.WARNING,
                "reservation_bypassed",
                name,
                "Singleton " + name + " has removed the foreign key " + Printable.masked(keyAndDisk)
                        + ", with which another server could write to that disk.",
                "If a former owner was paused with the disk mounted, disable the singleton and check the file system."
                        + " A restart or a move of the singleton ends this warning.");
    }

    static Problem leftover(String name, Leftover leftover) {
        return new Problem(
                Severity.WARNING,
                "reservation_left",
                name,
                leftover.disk() + " is reserved with the key " + Printable.masked(leftover.key())
                        + ", so a server may be unable to mount it. Singleton " + name + " has no disk_reservation.",
                "If no server needs that reservation, run on this node: sg_persist --out --register-ignore"
                        + " --param-sark=1 " + leftover.path() + " && sg_persist --out --clear --param-rk=1 "
                        + leftover.path());
    }

    static Problem damaged(String name, Disk disk) {
        return new Problem(
                Severity.WARNING,
                "file_system_damaged",
                name,
                "The file system of singleton " + name + " on " + disk + " is marked as damaged.",
                "Disable the singleton, and run \"e2fsck -f\" or \"xfs_repair\" on one server.");
    }

    static Problem tooSmall(String name, Disk disk, String detail) {
        return new Problem(
                Severity.WARNING,
                "disk_too_small",
                name,
                "This node cannot mount " + disk + " for singleton " + name + ", because " + Printable.masked(detail)
                        + ". The disk has probably been enlarged.",
                "Rescan it on this node: write 1 to /sys/block/DISK/device/rescan for each path, and then run"
                        + " \"multipathd resize map NAME\" for a multipath device, or \"partx --update\" for a partition.");
    }

    /** {@code preventsStarts} is whether the volume has state on this host that a reload does not replace. */
    static Problem activeVolume(String name, Disk disk, boolean preventsStarts) {
        return new Problem(
                preventsStarts ? Severity.CRITICAL : Severity.WARNING,
                "volume_active",
                name,
                "The LVM logical volume " + disk + " is active on this node, which does not run singleton " + name
                        + (preventsStarts
                                ? ". It has a snapshot, a pool or a mirror, so no node starts the singleton."
                                : ". This node misses changes of the volume, and must reload it before each mount."),
                "Run \"vgchange --activate n\" for its volume group, and let the singleton activate it, as"
                        + " docs/features/shared-disks.md shows.");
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
