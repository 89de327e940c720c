package carousel.service.sam.internal.host;

import carousel.api.sam.Risk;
import carousel.service.sam.internal.disk.DeviceStack;
import carousel.service.sam.internal.disk.Disk;
import carousel.text.Printable;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Collects the set-ups of a singleton's units that can lose data or run it twice. Use an object once. */
final class UnitHazards {
    /** A mount that is not active may leave its type open. */
    private static final Set<String> SUPPORTED_TYPES = Set.of("", "auto", "ext2", "ext3", "ext4", "xfs");

    private static final Pattern DRBD = Pattern.compile("(^|[\\s/=])drbd(adm|setup|[-@.])");

    private final Map<Risk, String> found = new EnumMap<>(Risk.class);

    /** Returns the first finding for each risk, with its remedy. For a mount on every node, it only names the disk. */
    Map<Risk, String> found() {
        return found;
    }

    void examineListed(String unit, Map<String, String> properties) {
        if (ServiceUnits.mayStartOutsideContainer(properties) || ServiceUnits.runsOutsideContainer(properties)) {
            found.putIfAbsent(
                    Risk.CONTAINER_OUTSIDE_UNIT,
                    "the container of " + unit + " runs outside that unit's cgroup, so the node cannot kill it and it"
                            + " could run twice; start it with \"podman run --cgroups=split\"");
        }
        if (ServiceUnits.leavesForSession(properties)) {
            found.putIfAbsent(
                    Risk.SESSION_OUTSIDE_UNIT,
                    unit + " opens a login session, whose processes the node cannot stop, so it could run twice; use"
                            + " User= instead of PAMName= or \"su -\"");
        }
        if (ServiceUnits.mountsDevice(properties)) {
            found.putIfAbsent(Risk.MOUNT_ON_EVERY_NODE, "the disk of " + unit);
        }
        if (Stream.of("Id", "ExecStart", "Requires")
                .anyMatch(
                        name -> DRBD.matcher(properties.getOrDefault(name, "")).find())) {
            addDrbd();
        }
    }

    /** Examines the storage of a mount that moves with the singleton. An inactive stack shows no layers. */
    void examineMount(String mount, String type, Optional<Disk> disk) {
        List<String> layers = new ArrayList<>();
        // The mount of a ZFS dataset names no device.
        if (disk.isPresent() ? !SUPPORTED_TYPES.contains(type) : type.equals("zfs")) {
            layers.add("the file system " + type);
        }
        if (disk.isPresent()) {
            DeviceStack stack = DeviceStack.of(disk.get().device());
            layers.addAll(stack.unsupportedLayers());
            if (disk.get().isDrbd() || stack.hasDrbd()) {
                addDrbd();
            }
        }
        if (!layers.isEmpty()) {
            found.putIfAbsent(
                    Risk.STORAGE_UNSUPPORTED,
                    "its mount " + mount + " uses " + Printable.masked(String.join(" and ", layers))
                            + ", with which a move or a failover could lose data; use storage from the table in"
                            + " docs/features/shared-disks.md");
        }
    }

    /** Records a required mount that was active before, although the boot does not mount it. */
    void addUnmovedMount(String mount) {
        found.putIfAbsent(
                Risk.MOUNT_NOT_MOVED,
                "it needs " + mount + ", which was mounted before and so would not move with it; list a shared disk"
                        + " first in the key unit, or have a local disk mounted at boot");
    }

    /** Records a block device that is mounted on access, and that the node would therefore never unmount. */
    void addAutomount(String unit) {
        found.putIfAbsent(Risk.MOUNT_ON_EVERY_NODE, "the disk of " + unit);
        found.putIfAbsent(
                Risk.MOUNT_NOT_MOVED,
                "it needs " + unit + ", whose disk would not move with it; list the mount unit first in the key unit");
    }

    private void addDrbd() {
        found.putIfAbsent(
                Risk.SINGLETON_ON_DRBD,
                "it uses DRBD, whose current copy the node does not know, so a move or a failover could lose data; use"
                        + " a shared disk, or let Pacemaker or drbd-reactor manage it");
    }
}
