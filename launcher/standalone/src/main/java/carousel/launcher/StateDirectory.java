package carousel.launcher;

import carousel.common.file.AtomicFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state directory of a running node. A lock on the file {@code lock} gives one process exclusive use until it exits
 * or dies. The file is never deleted, because two processes could then lock different files with that name.
 */
final class StateDirectory implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /**
     * If the state directory has less free space than this, the bundle cache (a few MiB) is stored elsewhere, to leave
     * space for logs and crash dumps.
     */
    private static final long MIN_FREE_BYTES = 16 << 20;

    /** The size of the test file that detects a full disk. It exceeds what one bundle takes in the bundle cache. */
    private static final int PROBE_BYTES = 64 * 1024;

    private final Path path;
    private final FileChannel channel;
    private final @Nullable PidFile pidFile;
    private final OverflowDirectory overflow;

    private StateDirectory(Path path, FileChannel channel, @Nullable PidFile pidFile) {
        this.path = path;
        this.channel = channel;
        this.pidFile = pidFile;
        this.overflow = new OverflowDirectory(path, OverflowDirectory.defaultParents());
    }

    static StateDirectory acquire(Path path) throws NodeFailure {
        return acquire(path, null);
    }

    /**
     * Creates the directory if needed, restricts it to its owner, and locks it.
     *
     * @param pidFile an additional PID file that is locked and released with the directory, or null
     * @throws NodeFailure if the directory or the PID file is unusable or locked by another process
     */
    static StateDirectory acquire(Path path, @Nullable Path pidFile) throws NodeFailure {
        FileChannel channel = null;
        boolean done = false;
        try {
            Files.createDirectories(path);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
            channel = FileChannel.open(path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (!lock(channel)) {
                throw new NodeFailure(
                        NodeFailure.BUSY,
                        "Another Corosync instance is already running: the state directory " + path
                                + " is in use by process " + otherProcess(path));
            }
            StateDirectory acquired =
                    new StateDirectory(path, channel, pidFile == null ? null : PidFile.acquire(pidFile));
            acquired.clear();
            acquired.writePid();
            done = true;
            return acquired;
        } catch (IOException e) {
            throw unusable(path, NodeFailure.reason(e));
        } finally {
            if (!done) {
                close(channel);
            }
        }
    }

    static NodeFailure unusable(Path path, String reason) {
        return new NodeFailure(
                NodeFailure.STATE_DIRECTORY, "the state directory " + path + " cannot be used: " + reason);
    }

    private static boolean lock(FileChannel channel) throws IOException {
        try {
            FileLock lock = channel.tryLock();
            return lock != null;
        } catch (OverlappingFileLockException e) {
            return false; // This process already holds the lock.
        }
    }

    private static String otherProcess(Path path) {
        try {
            return Files.readString(path.resolve("pid")).strip();
        } catch (IOException e) {
            return "unknown"; // The other process has not written its id yet.
        }
    }

    Path path() {
        return path;
    }

    /** Writes the file {@code pid}. A failure is only logged, because the lock file is what excludes a second node. */
    private void writePid() {
        try {
            write("pid", ProcessHandle.current().pid() + "\n");
        } catch (IOException e) {
            LOGGER.warn("The file {}/pid cannot be written: {}", path, NodeFailure.reason(e));
        }
    }

    /** Writes a small file atomically. On a full disk, writes it to the {@link OverflowDirectory} and links to it. */
    void write(String name, String content) throws IOException {
        try {
            AtomicFiles.writeVolatile(path.resolve(name), content.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOGGER.debug("Cannot write {} to the state directory; using a temporary directory instead", name, e);
            Path link = path.resolve("." + name);
            Files.deleteIfExists(link);
            Files.createSymbolicLink(link, Files.writeString(overflow.path().resolve(name), content));
            Files.move(link, path.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /**
     * Returns the directory for the files that are written again at each start, such as the framework's cache. This is
     * the state directory unless it is full or almost full.
     */
    Path workDirectory() {
        String writeProblem = writeProblem();
        if (writeProblem == null && TemporaryDirectory.hasFreeSpace(path, MIN_FREE_BYTES)) {
            return path;
        }
        try {
            Path directory = overflow.path();
            if (writeProblem == null) {
                LOGGER.info(
                        "The state directory {} is almost full, so the node keeps its working files,"
                                + " such as the OSGi bundle cache, in {} instead.",
                        path,
                        directory);
            } else {
                LOGGER.warn(
                        "The state directory {} is not writable: {}. Until it stops, the node keeps its working files,"
                                + " such as the OSGi bundle cache, in {} instead.",
                        path,
                        writeProblem,
                        directory);
            }
            return directory;
        } catch (IOException e) {
            LOGGER.warn("The state directory {} is full or almost full: {}", path, NodeFailure.reason(e));
            return path;
        }
    }

    /** Returns why files cannot be written to the directory, for example a full disk, or null if they can. */
    @Nullable
    String writeProblem() {
        Path probe = path.resolve(".probe");
        try {
            Files.write(probe, new byte[PROBE_BYTES]);
            return null;
        } catch (IOException e) {
            return NodeFailure.reason(e);
        } finally {
            probe.toFile().delete();
        }
    }

    void delete(String name) throws IOException {
        Files.deleteIfExists(path.resolve(name));
    }

    /** Removes the files that indicate a running node, which a killed node leaves behind. */
    private void clear() throws IOException {
        delete("ready");
        delete("stopping");
        delete("pid");
        delete("shell.address");
        overflow.remove();
    }

    /** Removes the run-time files and releases the locks. */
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
                throw new AssertionError("Cannot close a lock file.", e);
            }
        }
    }
}
