package carousel.service.sam.internal.disk;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Observes one disk of this host. Thread-safe; no method waits for the disk, and futures complete on any thread. */
public interface DiskProbe {
    /** The state of the disk, according to one probe. */
    enum State {
        READABLE,
        /** The device is readable, but its file system has almost no free blocks or inodes. */
        FULL,
        /** The kernel has shut the file system down or made it read-only, as it does after an error. */
        ABORTED,
        /** The device is readable, but its file system is marked as needing a repair. */
        DAMAGED,
        /** This idle host sees a smaller disk than the owner does. */
        TOO_SMALL,
        /** The device is a logical volume, and is active on this idle host. Reloading it brings it up to date. */
        ACTIVE_VOLUME,
        /** The same for a volume with a snapshot, a pool or a mirror, which has state that a reload keeps. */
        ACTIVE_STACK,
        /** Something else has the device open exclusively, such as a file system. It was not read. */
        IN_USE,
        /** The device does not exist, and is not mounted. */
        ABSENT,
        /** The device is an inactive logical volume, and this host lacks one of its disks. */
        INCOMPLETE_VOLUME,
        UNREADABLE,
        /** The node could not run the probe. */
        UNKNOWN
    }

    /** The result of a probe. {@code detail} has no final period, and may be empty. */
    record Reading(State state, String detail) {}

    /**
     * Reads from the device, past the page cache. The future stays pending for as long as the disk hangs, and must
     * complete before the next call.
     *
     * @param isHeld whether the singleton may have mounted it on this host
     */
    CompletableFuture<Reading> read(boolean isHeld);

    /** Returns where the host has the device mounted now, if anywhere. */
    Optional<String> mountPoint();

    void close();
}
