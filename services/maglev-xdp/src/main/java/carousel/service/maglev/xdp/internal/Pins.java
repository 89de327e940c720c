package carousel.service.maglev.xdp.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/** Manages the directory in a BPF file system in which links and maps are pinned so that they outlive the process. */
final class Pins {
    /** The mount point that systemd uses. */
    static final Path FILE_SYSTEM = Path.of("/sys/fs/bpf");

    /** The layout version of the pinned maps (layout.h). Maps of another version are not reused, but BPF links are. */
    static final int LAYOUT = 1;

    private static final String MAPS_PREFIX = "maps-";
    private static final Path NETWORK = Path.of("/proc/self/ns/net");

    private Pins() {}

    /**
     * Returns the pin directory of a data plane, named after its device and network namespace. Nodes in different
     * containers may share the BPF file system, and each removes its directory with all contents, so the name must be
     * unique.
     */
    static Path directory(Path fileSystem, String device) {
        return fileSystem.resolve("carousel-" + device.replaceAll("[^A-Za-z0-9_-]", "_") + network());
    }

    /** Returns a suffix with the network namespace's number, which is stable while its interfaces exist. */
    private static String network() {
        try {
            return "-" + Files.readSymbolicLink(NETWORK).toString().replaceAll("[^0-9]", "");
        } catch (IOException e) {
            return ""; // the kernel has no network namespaces
        }
    }

    /** Throws an exception with the remedy unless a BPF file system is mounted there. */
    static void requireFileSystem(Path fileSystem) throws IOException {
        if (!Files.isDirectory(fileSystem)
                || !Files.getFileStore(fileSystem).type().equals("bpf")) {
            throw new IOException(fileSystem
                    + " is not a BPF file system, which maglev.persistent requires. Mount one with \"mount -t bpf bpf "
                    + fileSystem + "\".");
        }
    }

    /** Returns the directory for the maps of this layout version. */
    static Path maps(Path directory) {
        return directory.resolve(MAPS_PREFIX + LAYOUT);
    }

    /** Creates the directory for the maps and removes those of other layout versions. */
    static Path createMaps(Path directory) throws IOException {
        Path maps = maps(directory);
        Files.createDirectories(maps);
        for (Path other : list(directory)) {
            if (other.getFileName().toString().startsWith(MAPS_PREFIX) && !other.equals(maps)) {
                remove(other);
            }
        }
        return maps;
    }

    /** Removes a directory recursively, if it exists. The kernel unloads a program that is no longer referenced. */
    static void remove(Path directory) throws IOException {
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            for (Path file : list(directory)) {
                remove(file);
            }
        }
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) { // false if a non-root user cannot see it
            Files.delete(directory);
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.toList();
        }
    }
}
