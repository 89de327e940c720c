package carousel.launcher;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** The PID file of option {@code -l}. It is locked as Corosync locks it, so a daemon and a node exclude each other. */
final class PidFile implements AutoCloseable {
    private final Path file;
    private final FileChannel channel;

    private PidFile(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /**
     * Locks the file and writes the process id.
     *
     * @throws NodeFailure if another process holds the lock or the file cannot be written
     */
    static PidFile acquire(Path file) throws NodeFailure {
        FileChannel channel = null;
        boolean acquired = false;
        try {
            channel = FileChannel.open(
                    file,
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));
            if (!lock(channel)) {
                throw new NodeFailure(
                        NodeFailure.BUSY, "Another Corosync instance is already running: it has locked " + file);
            }
            channel.truncate(0);
            channel.write(
                    StandardCharsets.US_ASCII.encode(ProcessHandle.current().pid() + "\n"));
            acquired = true;
            return new PidFile(file, channel);
        } catch (IOException e) {
            throw new NodeFailure(
                    NodeFailure.PID_FILE,
                    "Corosync Executive couldn't create lock file " + file + ": " + NodeFailure.reason(e));
        } finally {
            if (!acquired) {
                StateDirectory.close(channel);
            }
        }
    }

    private static boolean lock(FileChannel channel) throws IOException {
        try {
            FileLock lock = channel.tryLock();
            return lock != null;
        } catch (OverlappingFileLockException e) {
            return false; // This process already holds the lock.
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            Files.deleteIfExists(file);
        }
    }
}
