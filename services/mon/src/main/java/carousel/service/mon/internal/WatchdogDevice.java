package carousel.service.mon.internal;

import carousel.api.log.Priority;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.os.FileErrors;
import carousel.api.os.HostWatchdog;
import carousel.api.os.Watchdogs;
import carousel.api.os.Watchdogs.Watchdog;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watchdog device of a running node. The event loop sends the keepalives, so that they stop when it hangs. The
 * worker opens and closes the device, because that involves the {@link ArmedMarker}. Call all methods on the event
 * loop, except {@link #disarm} and {@link #holds}.
 */
final class WatchdogDevice {
    private static final Logger LOG = LoggerFactory.getLogger("WD");

    /** Some hardware resets the machine only when its timer expires for the second time. */
    private static final int TIMEOUTS_UNTIL_RESET = 2;

    /** While a resource is held, nearly the whole timeout must be left for its release when the keepalives stop. */
    private static final long HELD_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final String path;
    private final int configuredSeconds;
    private final Watchdogs system;
    private final ArmedMarker marker;
    private final WatchdogProcess process;
    private final EventLoop loop;
    private final LoopTimer delayedOpen;
    private final LoopTimer keepalive;
    private final WatchdogHolds holds;
    private boolean isStopped;
    private boolean wasOverdue;

    /** The open device, or null. */
    private volatile @Nullable Watchdog opened;

    WatchdogDevice(
            String path,
            int timeoutSeconds,
            Watchdogs system,
            Path stateDirectory,
            WatchdogProcess process,
            EventLoop loop) {
        this.path = path;
        this.configuredSeconds = timeoutSeconds;
        this.system = system;
        this.marker = new ArmedMarker(stateDirectory, process.bootIdFile());
        this.process = process;
        this.loop = loop;
        this.delayedOpen = loop.newTimer(this::openAfterDelay);
        this.keepalive = loop.newTimer(this::sendKeepalive);
        this.holds = new WatchdogHolds(() -> process.expiry().get() != null, () -> onLoop(this::sendKeepalive));
    }

    HostWatchdog holds() {
        return holds;
    }

    /**
     * Opens the device and starts the keepalives. If an earlier process left the watchdog armed, first waits long
     * enough for the watchdog to reset the machine.
     */
    void start() {
        process.worker().execute(() -> {
            long delaySeconds = (long) TIMEOUTS_UNTIL_RESET * marker.armedTimeoutSeconds();
            if (delaySeconds == 0) {
                open();
                return;
            }
            // Do not open the device yet: that would restart its timer and prevent the pending reset.
            LOG.error(
                    Priority.ALERT,
                    "The previous process of this node did not stop cleanly and left the watchdog armed, so this"
                            + " machine is about to be reset. If the machine is still running in {} s, the node opens"
                            + " {} again.",
                    delaySeconds,
                    path);
            onLoop(() -> delayedOpen.start(TimeUnit.SECONDS.toNanos(delaySeconds)));
        });
    }

    /** Cancels all timers. An open device stays open and armed. */
    void stop() {
        isStopped = true;
        holds.keepalivesEnded();
        delayedOpen.cancel();
        keepalive.cancel();
    }

    /**
     * Closes the device so that it does not reset the machine. While a resource is held, that happens only at its
     * release. Call on the worker thread, after {@link #stop}.
     */
    void disarm() {
        if (!holds.whenReleased(this::close)) {
            LOG.error(
                    Priority.ALERT,
                    "A singleton has not released its mounts. The watchdog stays armed, and resets this machine unless"
                            + " that happens in time.");
        }
    }

    private void close() {
        Watchdog device = opened;
        opened = null;
        if (device == null) {
            return; // This process never opened the device, so keep any "armed" marker file of an earlier process.
        }
        LOG.info("magically closing the watchdog.");
        try {
            device.close();
            marker.clear();
        } catch (IOException e) {
            LOG.error("Cannot disarm the watchdog, so it may reset this machine: {}", e.getMessage());
        }
    }

    private void openAfterDelay() {
        LOG.warn(
                "The watchdog has not reset this machine after the node failed. Check that {} works, and that no other"
                        + " program uses it.",
                path);
        process.worker().execute(this::open);
    }

    private void open() {
        marker.write(configuredSeconds); // Write it first, so that a crash cannot leave an armed device unrecorded.
        Watchdog device;
        try {
            device = system.open(Path.of(path), configuredSeconds);
        } catch (IOException | InvalidPathException e) {
            LOG.warn(
                    "Watchdog {} cannot be opened, so the node runs without a watchdog: {}",
                    path,
                    FileErrors.reason(e));
            marker.clear();
            return;
        }
        opened = device;
        int seconds = timeoutSeconds(device);
        long expiryMillis = TimeUnit.SECONDS.toMillis(seconds)
                * WatchdogDrivers.timeoutsUntilReset(Path.of("/sys/class/watchdog"), Path.of(path));
        // Linux sends one more keepalive when a process exits with the device open, which can be just before the
        // expiry.
        holds.armed(2 * expiryMillis);
        LOG.debug("The Watchdog timeout is {} seconds", seconds);
        LOG.info("Watchdog {} is now being tickled by corosync.", path);
        onLoop(this::sendKeepalive);
        if (seconds != configuredSeconds) {
            LOG.warn("Could not change the Watchdog timeout from {} to {} seconds", seconds, configuredSeconds);
            marker.write(seconds);
        }
    }

    private int timeoutSeconds(Watchdog device) {
        return device.timeoutSeconds() > 0 ? device.timeoutSeconds() : configuredSeconds;
    }

    private void sendKeepalive() {
        Watchdog device = opened;
        if (device == null) {
            return;
        }
        boolean isOverdue = holds.isOverdue();
        if (isOverdue && !wasOverdue) {
            LOG.warn("A singleton has lost its lease. The watchdog resets this machine unless it unmounts in time.");
        } else if (wasOverdue && !isOverdue) {
            LOG.info("The singleton has released its mounts, so the watchdog gets keepalives again.");
        }
        wasOverdue = isOverdue;
        if (process.expiry().get() != null) {
            LOG.error(Priority.ALERT, "NOT tickling the watchdog!");
        } else if (!isOverdue) {
            try {
                device.keepAlive();
            } catch (IOException e) {
                LOG.error("Cannot send a keepalive to the watchdog: {}", e.getMessage());
            }
        }
        keepalive.start(holds.isHeld() ? HELD_INTERVAL_NANOS : TimeUnit.SECONDS.toNanos(timeoutSeconds(device)) / 2);
    }

    private void onLoop(Runnable task) {
        loop.tryExecute(() -> {
            if (!isStopped) {
                task.run();
            }
        });
    }
}
