package carousel.service.sam.internal.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the device that takes the reservation for a mount, and rejects the kinds of devices that cannot. */
public final class ReservableDisk {
    private static final Pattern SCSI_DISK = Pattern.compile("sd[a-z]+");

    private ReservableDisk() {}

    /**
     * Returns the kernel's name of the SCSI disk or multipath device, such as {@code sdb} or {@code dm-0}.
     *
     * @param entry the device's directory in sysfs
     * @throws IOException with a reason that begins with "its disk"
     */
    public static String of(String device, Path entry) throws IOException {
        Path disk = entry.toRealPath();
        boolean isPartition = Files.exists(disk.resolve("partition"));
        Path whole = isPartition ? disk.resolveSibling("") : disk;
        String name = String.valueOf(whole.getFileName());
        Path uuid = whole.resolve("dm/uuid");
        boolean isMultipath = Files.exists(uuid) && Files.readString(uuid).startsWith("mpath-");
        List<String> paths = isMultipath ? list(whole.resolve("slaves")) : List.of(name);
        if (paths.stream().anyMatch(path -> path.startsWith("nvme"))) {
            throw rejected(device, "is an NVMe device");
        }
        if (!paths.stream().allMatch(SCSI_DISK.asMatchPredicate())) {
            throw rejected(
                    device,
                    "is neither a SCSI disk nor a multipath device of one; LVM, RAID, encryption, virtio-blk"
                            + " and partitions of multipath devices are not supported");
        }
        List<String> holders = list(whole.resolve("holders"));
        if (!holders.isEmpty()) {
            throw rejected(
                    device, "is part of /dev/" + holders.get(0) + "; for multipath, mount its device in /dev/mapper");
        }
        if (isPartition
                && list(whole).stream().filter(file -> file.startsWith(name)).count() > 1) {
            throw rejected(device, "shares /dev/" + name + " with other partitions, which the reservation would block");
        }
        return name;
    }

    /** Returns one connected path of a disk, as a device in {@code /dev}. {@code entry} is its directory in sysfs. */
    public static String path(Path entry) throws IOException {
        if (Files.isDirectory(entry.resolve("dm"))) {
            for (String path : list(entry.resolve("slaves"))) {
                if (Files.readString(entry.resolve("slaves/" + path + "/device/state"))
                        .startsWith("running")) {
                    return "/dev/" + path;
                }
            }
        }
        return "/dev/" + entry.getFileName();
    }

    private static List<String> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    private static IOException rejected(String device, String reason) {
        return new IOException("its disk " + device + " cannot have disk_reservation, because it " + reason);
    }
}
