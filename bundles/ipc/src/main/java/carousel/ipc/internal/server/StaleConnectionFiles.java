package carousel.ipc.internal.server;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the connection files that a killed node process left in shared memory (ipc-wire 14.3). A surviving client
 * removes its own files, but each client that died too leaves a few megabytes. The file {@code ipc-process} in the
 * instance directory identifies the node process that owns the connections: one line has its pid, the next its start
 * time.
 */
final class StaleConnectionFiles {
    private static final Logger LOG = LoggerFactory.getLogger("QB");
    private static final String FILE = "ipc-process";

    private final Path sharedMemory;
    private final Path file;

    /**
     * @param sharedMemory {@code /dev/shm}
     * @param instance the instance directory
     */
    StaleConnectionFiles(Path sharedMemory, Path instance) {
        this.sharedMemory = sharedMemory;
        file = instance.resolve(FILE);
    }

    private static List<String> identity(ProcessHandle process) {
        return List.of(
                Long.toString(process.pid()),
                process.info().startInstant().map(Instant::toString).orElse(""));
    }

    /**
     * Removes the files of an earlier node process, and records this process as the owner of future ones. Call it
     * before the first client connects.
     */
    void clear() {
        List<String> own = identity(ProcessHandle.current());
        try {
            List<String> before = Files.exists(file) ? Files.readAllLines(file) : List.of();
            if (before.equals(own)) {
                return; // the files may belong to another node in this process
            }
            if (!before.isEmpty() && before.get(0).matches("[0-9]{1,10}") && !isAlive(before)) {
                remove("qb-" + before.get(0) + "-");
                OrphanedBuffers.remove(
                        sharedMemory,
                        ProcessHandle.current().info().startInstant().orElse(Instant.EPOCH));
            }
            Files.write(file, own);
        } catch (IOException e) {
            LOG.warn("Cannot remove the files that a previous node process left in {}: {}", sharedMemory, e.toString());
        }
    }

    private static boolean isAlive(List<String> identity) {
        return ProcessHandle.of(Long.parseLong(identity.get(0)))
                .filter(process -> identity(process).equals(identity))
                .isPresent();
    }

    /**
     * Removes the connection directories with this prefix. They belong to the clients' users, who could replace them
     * with symbolic links at any time, so links are never followed.
     */
    private void remove(String prefix) throws IOException {
        int removed = 0;
        try (DirectoryStream<Path> all = Files.newDirectoryStream(sharedMemory)) {
            if (!(all instanceof SecureDirectoryStream<Path> directories)) {
                throw new IOException("the file system does not support secure directory streams");
            }
            for (Path directory : directories) {
                Path name = directory.getFileName();
                removed += name.toString().startsWith(prefix) && remove(directories, name) ? 1 : 0;
            }
        }
        if (removed > 0) {
            LOG.info(
                    "Removed the files of {} client connections that a previous node process left in {}",
                    removed,
                    sharedMemory);
        }
    }

    private static boolean remove(SecureDirectoryStream<Path> directories, Path name) {
        try {
            try (SecureDirectoryStream<Path> files = directories.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS)) {
                for (Path left : files) {
                    files.deleteFile(left.getFileName());
                }
            }
            directories.deleteDirectory(name);
            return true;
        } catch (IOException | DirectoryIteratorException e) {
            LOG.debug("Cannot remove {}: {}", name, e.toString()); // not a directory, or the client removed it
            return false;
        }
    }
}
