package carousel.embedded;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The resources that a node holds while it runs: its state directory and the socket that reserves its address. */
final class NodeHome implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Carousel.class);

    private final Path directory;
    private final boolean temporary;
    private @Nullable Closeable address;

    /**
     * Creates the state directory.
     *
     * @param chosen the directory, or null for a temporary one that is deleted on close
     * @throws IllegalStateException if the directory cannot be created
     */
    NodeHome(@Nullable Path chosen) {
        temporary = chosen == null;
        try {
            // A temporary directory is accessible only to its owner, which matters because it may hold the key.
            directory = chosen == null
                    ? Files.createTempDirectory("carousel")
                    : Files.createDirectories(chosen).toAbsolutePath();
        } catch (IOException e) {
            throw new IllegalStateException(
                    "Cannot create the state directory: " + e + ". Choose another with NodeBuilder.state.", e);
        }
    }

    Path directory() {
        return directory;
    }

    /** Keeps the reservation of the node's address until this object is closed. */
    void holdClaim(Closeable claim) {
        address = claim;
    }

    @Override
    public void close() {
        try {
            if (address != null) {
                address.close();
            }
            if (temporary) {
                deleteRecursively(directory);
            }
        } catch (IOException e) {
            LOG.warn("Cannot delete the directory {}: {}", directory, e.toString());
        }
    }

    private static void deleteRecursively(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (UncheckedIOException e) {
            throw e.getCause(); // The directory changed while it was being deleted.
        }
    }
}
