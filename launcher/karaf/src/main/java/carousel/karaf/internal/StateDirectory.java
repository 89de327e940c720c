package carousel.karaf.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Chooses the node's default state directory. */
final class StateDirectory {
    private static final String NAME = "carousel";

    private StateDirectory() {}

    /**
     * Returns a directory next to Karaf's data directory, because {@code karaf clean} empties that one. Returns a
     * directory inside it if the state is already there, or if an administrator has given the data a place of its own.
     */
    static Path of(Path base, Path data) {
        Path inside = data.resolve(NAME);
        Path outside = base.resolve(NAME);
        if (Files.exists(inside)) {
            return inside;
        }
        return Files.exists(outside) || hasDefaultLayout(base, data) ? outside : inside;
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
