package carousel.embedded;

import carousel.common.file.AtomicFiles;
import carousel.embedded.internal.StateOptions;
import carousel.embedded.internal.members.LocalMember;
import carousel.embedded.internal.members.RingMembers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The resources that a node holds while it runs: its directory, its member list and the socket that reserves its address. */
final class NodeHome implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Carousel.class);

    private final Path directory;
    private final boolean temporary;
    private final StateOptions options;
    private @Nullable LocalMember local;
    private @Nullable RingMembers members;

    /**
     * Creates the directory.
     *
     * @param chosen the directory, or null for a temporary one that is deleted on close
     * @throws IllegalStateException if the directory cannot be created
     */
    NodeHome(@Nullable Path chosen, StateOptions options) {
        this.options = options;
        temporary = chosen == null;
        try {
            directory = chosen == null ? Files.createTempDirectory("carousel") : chosen.toAbsolutePath();
            // This can fail for a volume that root owns. The key and the stores have their own protection.
            AtomicFiles.makePrivateDirectory(directory);
        } catch (IOException e) {
            throw new IllegalStateException(
                    "Cannot create the data directory: " + e
                            + ". Create it for the application's user, or choose another with dataDirectory.",
                    e);
        }
    }

    Path directory() {
        return directory;
    }

    /** Returns the directory if it outlives the node. */
    Optional<Path> dataDirectory() {
        return temporary ? Optional.empty() : Optional.of(directory);
    }

    StateOptions options() {
        return options;
    }

    /** Returns the member list, or empty if the node was started from a configuration file. */
    Optional<RingMembers> members() {
        return Optional.ofNullable(members);
    }

    /** Keeps the reservation of the node's address until this object is closed. */
    void hold(LocalMember claim) {
        local = claim;
    }

    /** Keeps the member list until this object is closed. */
    void hold(RingMembers list) {
        members = list;
    }

    @Override
    public void close() {
        if (members != null) {
            members.close();
        }
        if (local != null) {
            local.release();
        }
        try {
            if (temporary && Files.exists(directory)) {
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
