package carousel.karaf.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the node's default state directory. */
final class StateDirectory {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final String NAME = "carousel";

    private StateDirectory() {}

    /**
     * Returns a directory next to Karaf's data directory, because {@code karaf clean} empties that one, and moves the
     * state of release 0.8.0 there. Returns the directory inside it if an administrator has given the data a place of
     * its own, or if the state cannot be moved. No node may be running.
     */
    static Path prepare(Path base, Path data) {
        Path inside = data.resolve(NAME);
        Path outside = base.resolve(NAME);
        if (!Files.exists(inside)) {
            return Files.exists(outside) || hasDefaultLayout(base, data) ? outside : inside;
        }
        if (!hasDefaultLayout(base, data)) {
            return inside;
        }
        try {
            if (Files.isSymbolicLink(inside)) {
                throw new IOException("it is a symbolic link");
            }
            // A rename leaves the whole state in one place, even after a crash. It fails if the target has files.
            Files.move(inside, outside, StandardCopyOption.ATOMIC_MOVE);
            LOG.info("Moved the state directory {} to {}, where \"karaf clean\" does not delete it.", inside, outside);
            return outside;
        } catch (IOException e) {
            // Every release prefers this directory, so it has the newest state even if both exist.
            LOG.error(
                    "Cannot move the state directory {} to {}: {}. It stays in use, and \"karaf clean\" would"
                            + " delete it. Stop Karaf, and move it or set carousel.state.",
                    inside,
                    outside,
                    e.getMessage());
            return inside;
        }
    }

    /** In a container, the data directory is often the only volume, and the files next to it are lost at a restart. */
    private static boolean hasDefaultLayout(Path base, Path data) {
        try {
            return Files.isWritable(base)
                    && base.toRealPath().equals(data.toRealPath().getParent())
                    && Files.getFileStore(base).equals(Files.getFileStore(data));
        } catch (IOException e) {
            return false;
        }
    }
}
