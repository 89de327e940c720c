package carousel.ipc.internal.server;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directory for one connection's files (ipc-wire 1.4). The client becomes its owner once all files exist. */
final class ConnectionDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("QB");

    private final Path path;

    /**
     * Creates the directory.
     *
     * @param parent {@code /dev/shm}
     */
    ConnectionDirectory(Path parent, int processId, int descriptor) throws IOException {
        path = Files.createTempDirectory(
                parent,
                "qb-" + ProcessHandle.current().pid() + "-" + processId + "-" + descriptor + "-",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    Path file(String name) {
        return path.resolve(name);
    }

    /**
     * Gives the directory to the client, which removes files from it when it disconnects. A node without {@code
     * CAP_CHOWN} keeps it, as a Corosync daemon does; root and the node's own user can still use it.
     */
    void handOver(int userId, int groupId) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxrwx---"));
        try {
            Files.setAttribute(path, "unix:gid", groupId);
            Files.setAttribute(path, "unix:uid", userId);
        } catch (FileSystemException e) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
            if (userId != 0 && !Files.getAttribute(path, "unix:uid").equals(userId)) {
                LOG.warn(
                        "A client of user {} will probably fail to connect, because the node cannot make that user"
                                + " the owner of the connection's shared memory files ({}). Run the client as root or"
                                + " as the node's user, or run the node as root.",
                        Integer.toUnsignedString(userId),
                        e.getReason());
            }
        }
    }

    /** Removes a file that the client may have removed already. */
    static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.debug("Cannot remove {}: {}", file, e.toString());
        }
    }

    @Override
    public void close() {
        delete(path);
    }
}
