package carousel.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A private directory, normally in memory, for the files that do not fit into the state directory when its disk is
 * full. It holds only files that are written again at each start, and is created on first use. Thread-safe.
 *
 * <p>The symbolic link {@code overflow} in the state directory points to it, so that the next start can remove the
 * files of a killed node. The link can be created on a full disk, because a short link needs no data block.
 */
final class OverflowDirectory {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final String PREFIX = "carousel-";
    private static final long MIN_FREE_BYTES = 1 << 20;

    private final Path link;
    private final List<Path> parents;
    private @Nullable Path directory;

    /** Creates an instance that will put the directory into the first of {@code parents} that has free space. */
    OverflowDirectory(Path state, List<Path> parents) {
        this.link = state.resolve("overflow");
        this.parents = parents;
    }

    /** Returns the parent directories that a node tries. */
    static List<Path> defaultParents() {
        return List.of(Path.of("/dev/shm"), Path.of("/run"), Path.of(System.getProperty("java.io.tmpdir")));
    }

    /**
     * Returns the directory, after creating it if necessary.
     *
     * @throws IOException if none of the parent directories can take it
     */
    synchronized Path path() throws IOException {
        Path known = directory;
        if (known != null) {
            return known;
        }
        Path created = create();
        directory = created;
        try {
            Files.createSymbolicLink(link, created);
        } catch (IOException e) {
            LOGGER.debug(
                    "Cannot link to the temporary directory {} from the state directory, so it will not be"
                            + " cleaned up if the node is killed",
                    created,
                    e);
        }
        return created;
    }

    private Path create() throws IOException {
        for (Path parent : parents) {
            if (Files.isWritable(parent) && TemporaryDirectory.hasFreeSpace(parent, MIN_FREE_BYTES)) {
                return Files.createTempDirectory(parent, PREFIX);
            }
        }
        throw new IOException("No space left on device, and none of " + parents + " is writable and has free space");
    }

    /** Deletes the overflow directory and its link, even if an earlier process created them. */
    synchronized void remove() throws IOException {
        Path known = directory;
        directory = null;
        if (Files.isSymbolicLink(link)) {
            known = Files.readSymbolicLink(link);
            Files.delete(link);
        }
        if (known != null && isOwn(known)) {
            deleteTree(known);
        }
    }

    /** Returns whether this user created the directory. After a reboot, another user may have taken its name. */
    private boolean isOwn(Path candidate) throws IOException {
        return String.valueOf(candidate.getFileName()).startsWith(PREFIX)
                && Files.isDirectory(candidate, LinkOption.NOFOLLOW_LINKS)
                && Files.getOwner(candidate, LinkOption.NOFOLLOW_LINKS)
                        .equals(Files.getOwner(link.resolveSibling("lock")));
    }

    private static void deleteTree(Path path) throws IOException {
        File[] children = Files.isSymbolicLink(path) ? null : path.toFile().listFiles();
        if (children != null) {
            for (File child : children) {
                deleteTree(child.toPath());
            }
        }
        Files.deleteIfExists(path);
    }
}
