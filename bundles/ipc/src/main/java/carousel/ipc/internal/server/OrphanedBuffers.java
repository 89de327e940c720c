package carousel.ipc.internal.server;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes orphaned zero-copy buffer files (ipc-wire 9). A file is orphaned if its client was killed, or the node
 * exited, before the client handed it over. The node unlinks each file as soon as it is handed over, so an old file has
 * no owner. Use it on the event loop only.
 */
final class OrphanedBuffers {
    private static final Logger LOG = LoggerFactory.getLogger("QB");
    private static final String NAMES = "corosync_zerocopy-*";

    /** The age at which a file counts as orphaned. A client needs far less time to create a file and hand it over. */
    static final Duration ORPHAN_AGE = Duration.ofMinutes(1);

    private final LoopTimer timer;

    /**
     * Creates an instance without scheduling a cleanup.
     *
     * @param sharedMemory {@code /dev/shm}
     * @param clock the clock that file timestamps use
     */
    OrphanedBuffers(Path sharedMemory, EventLoop loop, Clock clock) {
        timer = loop.newTimer(() -> remove(sharedMemory, clock.instant().minus(ORPHAN_AGE)));
    }

    /**
     * Schedules a cleanup after a client has disconnected. The delay lets that client's files grow old enough to be
     * told apart from the new files of running clients.
     */
    void scheduleCleanup() {
        if (!timer.isRunning()) {
            timer.start(ORPHAN_AGE.plusSeconds(1).toNanos());
        }
    }

    void close() {
        timer.cancel();
    }

    /** Removes the buffer files that were last modified before the given time. */
    static void remove(Path sharedMemory, Instant before) {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(sharedMemory, NAMES)) {
            for (Path file : all) {
                removeOld(file, FileTime.from(before));
            }
        } catch (IOException e) {
            LOG.debug("Cannot list {}", sharedMemory, e);
        }
    }

    private static void removeOld(Path file, FileTime before) {
        try {
            BasicFileAttributes attributes =
                    Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (attributes.isRegularFile() && attributes.lastModifiedTime().compareTo(before) < 0) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            LOG.debug(
                    "Cannot remove {}: {}",
                    file,
                    e.toString()); // the client removed the file first, or another user owns it
        }
    }
}
