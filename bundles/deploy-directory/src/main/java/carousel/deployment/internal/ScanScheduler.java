package carousel.deployment.internal;

import carousel.api.os.FileErrors;
import carousel.api.process.DaemonThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts scans of some directories at a fixed interval while they change, and none while they do not. If inotify cannot
 * watch the directories, it polls them at the same interval.
 */
final class ScanScheduler implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /** FileInstall deploys a file once two consecutive scans have found the same size and modification time. */
    private static final int SCANS_PER_CHANGE = 2;

    /** While polling, inotify is tried again after this number of scans. */
    private static final int SCANS_PER_RETRY = 60;

    /** Reads the mount table. */
    interface MountTable {
        Mounts read() throws IOException;
    }

    private final List<Path> directories;
    private final long intervalMillis;
    private final BooleanSupplier scan;
    private final MountTable mounts;
    private final Semaphore requests = new Semaphore(0);
    private final Thread thread = DaemonThreads.create("carousel-deployment", this::run);

    /** Null while the directories are polled. Only {@link #thread} uses this and the following fields. */
    private @Nullable DirectoryChanges changes;

    private int scansUntilRetry;
    private boolean polling;

    /**
     * Starts the thread, which begins with a series of scans.
     *
     * @param scan starts a scan, or returns false if the scanner is not ready for one
     */
    ScanScheduler(List<Path> directories, long intervalMillis, BooleanSupplier scan, MountTable mounts) {
        this.directories = directories;
        this.intervalMillis = intervalMillis;
        this.scan = scan;
        this.mounts = mounts;
        DaemonThreads.startWhenPossible(thread);
    }

    /** Requests a series of scans. Thread-safe; does not block. */
    void requestScan() {
        if (requests.availablePermits() == 0) {
            requests.release();
        }
    }

    /** Returns whether no scan is planned. */
    boolean isIdle() {
        return requests.hasQueuedThreads() && requests.availablePermits() == 0;
    }

    private void run() {
        try {
            int scansLeft = SCANS_PER_CHANGE;
            while (true) {
                // The watches are updated before the scan, so that a change is either scanned or reported.
                boolean requested = requests.drainPermits() > 0;
                if (!updateWatches() || requested) {
                    scansLeft = SCANS_PER_CHANGE;
                }
                if (scan.getAsBoolean()) {
                    scansLeft--;
                }
                Thread.sleep(intervalMillis);
                if (scansLeft == 0) {
                    requests.acquire();
                    // Let a quick copy finish, so that the first scan already sees the whole file.
                    Thread.sleep(intervalMillis / 10);
                    scansLeft = SCANS_PER_CHANGE;
                }
            }
        } catch (InterruptedException e) {
            LOGGER.debug("Changes in {} are no longer deployed, because the bundle stops.", directories);
        } finally {
            stopWatching();
        }
    }

    /** Returns whether inotify has reported every change since the last call. */
    private boolean updateWatches() throws InterruptedException {
        if (polling && --scansUntilRetry > 0) {
            return false;
        }
        try {
            if (changes == null) {
                changes = new DirectoryChanges(directories, this::requestScan);
            }
            boolean outdated = changes.refresh(mounts.read());
            if (polling) {
                LOGGER.info("Watching {} with inotify instead of polling.", directories);
                polling = false;
            }
            return !outdated;
        } catch (IOException e) {
            stopWatching();
            if (!polling) {
                LOGGER.info(
                        "Polling {} every {} ms, because inotify cannot be used: {}",
                        directories,
                        intervalMillis,
                        FileErrors.reason(e));
            }
            polling = true;
            scansUntilRetry = SCANS_PER_RETRY;
            return false;
        }
    }

    private void stopWatching() {
        if (changes != null) {
            changes.close();
            changes = null;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
