package carousel.launcher;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A framework cache with the distribution's bundles already installed, created by {@code carousel-archive}. A node
 * starts from a copy of it instead of reading every manifest and component descriptor. The {@code carousel-node} script
 * has already checked that the cache matches the bundles.
 */
final class PreparedCache {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    private PreparedCache() {}

    /**
     * Replaces the framework's cache with a copy of the prepared one.
     *
     * @param prepared the directory that {@code carousel-archive} created
     * @param cache the framework's cache directory, whose contents are deleted
     * @return false if the copy failed, in which case the framework must start with an empty cache
     */
    static boolean restore(Path prepared, Path cache) {
        try {
            delete(cache.toFile());
            copy(prepared.toFile(), cache.toFile());
            return true;
        } catch (IOException e) {
            LOGGER.debug("{} is not used", prepared, e);
            return false;
        }
    }

    private static void delete(File file) throws IOException {
        File[] children = file.listFiles();
        if (children != null) {
            for (File child : children) {
                delete(child);
            }
        }
        Files.deleteIfExists(file.toPath());
    }

    /** Copies with plain streams, which is fastest in a cold JVM for about a hundred one-line files. */
    private static void copy(File from, File to) throws IOException {
        File[] children = from.listFiles();
        if (children == null) {
            try (FileInputStream in = new FileInputStream(from);
                    FileOutputStream out = new FileOutputStream(to)) {
                out.write(in.readAllBytes());
            }
            return;
        }
        if (!to.mkdir()) {
            throw new IOException("cannot create the directory " + to);
        }
        for (File child : children) {
            copy(child, new File(to, child.getName()));
        }
    }
}
