package carousel.deployment.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The mount table of the process, which shows where inotify can miss changes. */
final class Mounts {
    /** The file systems that only this kernel changes. Other hosts can change NFS or GFS2 without any event here. */
    private static final Set<String> LOCAL_TYPES = Set.of(
            "bcachefs",
            "btrfs",
            "erofs",
            "ext2",
            "ext3",
            "ext4",
            "f2fs",
            "jfs",
            "overlay",
            "ramfs",
            "rootfs",
            "squashfs",
            "tmpfs",
            "ubifs",
            "vfat",
            "xfs",
            "zfs");

    private final Map<String, String> typeByMountPoint = new HashMap<>();

    /** Parses a table in the format of fstab(5). A later mount hides an earlier one at the same point. */
    Mounts(String table) {
        for (String line : table.split("\n", -1)) {
            String[] fields = line.split(" ", -1);
            if (fields.length > 2) {
                String point = fields[1].replace("\\040", " ").replace("\\011", "\t");
                typeByMountPoint.put(point.replace("\\134", "\\"), fields[2]);
            }
        }
    }

    static Mounts read() throws IOException {
        return new Mounts(new String(Files.readAllBytes(Path.of("/proc/self/mounts")), StandardCharsets.UTF_8));
    }

    /**
     * Checks that inotify reports all changes in a directory.
     *
     * @param directory a path without symbolic links
     * @throws IOException if the directory is not on a local file system
     */
    void requireLocal(Path directory) throws IOException {
        for (Path point = directory; point != null; point = point.getParent()) {
            String type = typeByMountPoint.get(point.toString());
            if (type == null) {
                continue;
            }
            if (LOCAL_TYPES.contains(type)) {
                return;
            }
            throw new IOException(directory + " is on a file system of type " + type + ", which may not be local");
        }
    }

    /**
     * Checks that changes of a file are reported to its directory.
     *
     * @throws IOException if the file is a mount point, as a single file that is shared with a container is
     */
    void requireUnmounted(Path file) throws IOException {
        if (typeByMountPoint.containsKey(file.toString())) {
            throw new IOException(file + " is mounted from another directory");
        }
    }
}
