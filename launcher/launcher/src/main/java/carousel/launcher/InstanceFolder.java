package carousel.launcher;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state folder of one running node. It belongs to one process at a time: the lock on the file {@code lock} is held until
 * the process ends, however it ends. The lock file itself stays, because deleting it would let two processes each lock a file
 * of that name.
 */
final class InstanceFolder implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /** The framework's cache needs a few MiB, including deployed bundles, and competes with the log and flight data. */
    private static final long MIN_FREE_BYTES = 16 << 20;

    /** More than a bundle takes in the framework's cache. */
    private static final int PROBE_BYTES = 64 * 1024;

    private final Path folder;
    private final FileChannel channel;
    private final @Nullable PidFile pidFile;
    private final OverflowDirectory overflow;

    private InstanceFolder(Path folder, FileChannel channel, @Nullable PidFile pidFile) {
        this.folder = folder;
        this.channel = channel;
        this.pidFile = pidFile;
        this.overflow = new OverflowDirectory(folder, OverflowDirectory.usualParents());
    }

    /** Takes a folder without a file for the process id elsewhere. */
    static InstanceFolder take(Path folder) throws NodeFailure {
        return take(folder, null);
    }

    /**
     * Makes the folder when it is missing, closes it to other users, and takes it.
     *
     * @param pidFile taken, too, and given back with the folder
     * @throws NodeFailure when one of them cannot be used or another process has it
     */
    static InstanceFolder take(Path folder, @Nullable Path pidFile) throws NodeFailure {
        FileChannel channel = null;
        boolean done = false;
        try {
            Files.createDirectories(folder);
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
            channel = FileChannel.open(folder.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (!lock(channel)) {
                throw new NodeFailure(
                        NodeFailure.BUSY,
                        "Another Corosync instance is already running: the state folder " + folder
                                + " is in use by process " + otherProcess(folder));
            }
            InstanceFolder taken = new InstanceFolder(folder, channel, pidFile == null ? null : PidFile.take(pidFile));
            taken.clear();
            taken.writePid();
            done = true;
            return taken;
        } catch (IOException e) {
            throw unusable(folder, NodeFailure.reason(e));
        } finally {
            if (!done) {
                close(channel);
            }
        }
    }

    static NodeFailure unusable(Path folder, String reason) {
        return new NodeFailure(NodeFailure.STATE_FOLDER, "the state folder " + folder + " cannot be used: " + reason);
    }

    private static boolean lock(FileChannel channel) throws IOException {
        try {
            FileLock lock = channel.tryLock();
            return lock != null;
        } catch (OverlappingFileLockException e) {
            return false; // held by this very process
        }
    }

    private static String otherProcess(Path folder) {
        try {
            return Files.readString(folder.resolve("pid")).strip();
        } catch (IOException e) {
            return "unknown"; // it has the lock but has not written its number yet
        }
    }

    Path path() {
        return folder;
    }

    /** The lock is what excludes a second node, so the node can run without this file. */
    private void writePid() {
        try {
            write("pid", ProcessHandle.current().pid() + "\n");
        } catch (IOException e) {
            LOGGER.warn("The file pid in {} cannot be written: {}", folder, NodeFailure.reason(e));
        }
    }

    /**
     * Writes a small file so that a reader sees all of it or nothing. On a full disk, the file becomes a symbolic link
     * into the overflow directory.
     */
    void write(String name, String content) throws IOException {
        Path next = folder.resolve("." + name);
        Files.deleteIfExists(next);
        try {
            Files.writeString(next, content);
        } catch (IOException e) {
            LOGGER.debug("{} goes to the overflow directory", name, e);
            Files.deleteIfExists(next);
            Files.createSymbolicLink(next, Files.writeString(overflow.path().resolve(name), content));
        }
        Files.move(next, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * Returns the directory for the files that are written again at each start, such as the framework's cache. This is
     * the state directory unless it is full or almost full.
     */
    Path workDirectory() {
        String refusal = refusal();
        if (refusal == null && TemporaryDirectory.hasFreeSpace(folder, MIN_FREE_BYTES)) {
            return folder;
        }
        try {
            Path directory = overflow.path();
            if (refusal == null) {
                LOGGER.info("The state directory {} is almost full. The bundle cache is in {}.", folder, directory);
            } else {
                LOGGER.warn(
                        "The state directory {} cannot take new files: {}. The node uses {} until it stops.",
                        folder,
                        refusal,
                        directory);
            }
            return directory;
        } catch (IOException e) {
            LOGGER.warn("The state directory {} is full or almost full: {}", folder, NodeFailure.reason(e));
            return folder;
        }
    }

    /** Why no more can be written here, as on a full disk; null when it can. */
    @Nullable
    String refusal() {
        Path probe = folder.resolve(".probe");
        try {
            Files.write(probe, new byte[PROBE_BYTES]);
            return null;
        } catch (IOException e) {
            return NodeFailure.reason(e);
        } finally {
            var unused = probe.toFile().delete();
        }
    }

    void delete(String name) throws IOException {
        Files.deleteIfExists(folder.resolve(name));
    }

    /** Takes away what tells others of a running node; a node that was killed leaves it behind. */
    private void clear() throws IOException {
        delete("ready");
        delete("pid");
        delete("shell.address");
        overflow.remove();
    }

    /** Gives the folder back. */
    @Override
    public void close() throws IOException {
        try (channel;
                pidFile) {
            clear();
        }
    }

    static void close(@Nullable FileChannel channel) {
        if (channel != null) {
            try {
                channel.close();
            } catch (IOException e) {
                throw new AssertionError("closing a file that nothing was written to", e);
            }
        }
    }
}
