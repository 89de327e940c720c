package carousel.service.mon.internal;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.log.Priority;
import carousel.api.internal.os.HostWatchdog;
import carousel.api.internal.os.Watchdogs;
import carousel.api.internal.os.Watchdogs.Watchdog;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.os.FileErrors;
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
 * loop, except {@link #disarm}, {@link #holds}, {@link #isOpen} and {@link #problem}.
 */
final class WatchdogDevice {
    private static final Logger LOG = LoggerFactory.getLogger("WD");

    /** Linux sends one more keepalive when the last process that has the device exits, even just before the expiry. */
    private static final int EXPIRIES_UNTIL_RESET = 2;

    /** How long after the reset time the keeper of an earlier process may still have the device. */
    private static final int KEEPER_EXIT_SECONDS = 10;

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
    private final WatchdogKeeper keeper;
    private boolean isStopped;
    private volatile boolean wasOverdue;

    /** The time until the reset that an earlier process has left pending. Only the worker uses it. */
    private long secondsLeft;

    /** Why the device is not open, or why its last keepalive has failed. */
    private volatile @Nullable Problem fault;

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
        this.delayedOpen = loop.newTimer(() -> process.worker().execute(this::countDown));
        this.keepalive = loop.newTimer(this::sendKeepalive);
        this.keeper = new WatchdogKeeper(process, loop);
        this.holds = new WatchdogHolds(
                () -> process.expiry().get() != null,
                () -> fault == null && keeper.protects(),
                () -> onLoop(this::holdsChanged));
    }

    boolean isOpen() {
        return opened != null;
    }

    /** Returns the most urgent problem, or null. */
    @Nullable
    Problem problem() {
        if (wasOverdue) {
            return WatchdogProblems.resetPending("a singleton must stop and has not released its units");
        }
        Problem ofDevice = fault;
        String ofKeeper = keeper.failure();
        return ofDevice != null || ofKeeper == null ? ofDevice : WatchdogProblems.noKeeper(ofKeeper);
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
            secondsLeft = resetSeconds(marker.armedTimeoutSeconds());
            if (secondsLeft == 0) {
                open(false);
                return;
            }
            // Do not open the device yet. If its keeper was killed, that would prevent the pending reset.
            fault = WatchdogProblems.resetPending("the node or one of its bundles did not stop cleanly");
            LOG.error(
                    Priority.ALERT,
                    "This node or one of its bundles did not stop cleanly and left the watchdog armed, so this"
                            + " machine is about to be reset. If the machine is still running in {} s, the node opens"
                            + " {} again.",
                    secondsLeft,
                    path);
            countDownLater();
        });
    }

    /** Cancels all timers. An open device stays open and armed. */
    void stop() {
        isStopped = true;
        holds.keepalivesEnded();
        delayedOpen.cancel();
        keepalive.cancel();
        keeper.stop();
    }

    /**
     * Closes the device so that it does not reset the machine. While a resource is held, that happens only at its
     * release. Call on the worker thread, after {@link #stop}.
     */
    void disarm() {
        if (!holds.whenReleased(this::close)) {
            LOG.error(
                    Priority.ALERT,
                    "A singleton has not released its units. The watchdog stays armed, and resets this machine unless"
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
        keeper.kill();
        try {
            device.close();
            marker.clear();
        } catch (IOException e) {
            LOG.error("Cannot disarm the watchdog, so it may reset this machine: {}", e.getMessage());
        }
    }

    /** Returns the longest time from a keepalive to the reset. */
    private long resetSeconds(int timeoutSeconds) {
        return (long) EXPIRIES_UNTIL_RESET
                * timeoutSeconds
                * WatchdogDrivers.timeoutsUntilReset(Path.of("/sys/class/watchdog"), path);
    }

    private void countDownLater() {
        onLoop(() -> delayedOpen.start(TimeUnit.SECONDS.toNanos(1)));
    }

    private void countDown() {
        secondsLeft--;
        if (marker.isAbsent()) {
            open(true); // After a restart of a bundle, the release of the last hold has disarmed the device.
        } else if (secondsLeft > 0) {
            countDownLater();
        } else {
            if (secondsLeft == 0) {
                LOG.warn(
                        "The watchdog has not reset this machine after the node failed. Check that {} works, and that"
                                + " no other program uses it.",
                        path);
            }
            open(true);
        }
    }

    private void open(boolean mayHaveKeeper) {
        marker.write(configuredSeconds); // Write it first, so that a crash cannot leave an armed device unrecorded.
        Watchdog device;
        try {
            device = system.open(Path.of(path), configuredSeconds);
        } catch (IOException | InvalidPathException e) {
            // Do not wait for another program's device: taking it after that program's crash would cancel its reset.
            if (mayHaveKeeper && WatchdogProblems.isBusy(e) && secondsLeft > -KEEPER_EXIT_SECONDS) {
                countDownLater();
                return;
            }
            Problem problem = WatchdogProblems.cannotOpen(path, e);
            fault = problem;
            LOG.warn("{}", WatchdogProblems.logLine(problem));
            marker.clear();
            return;
        }
        fault = null;
        opened = device;
        int seconds = timeoutSeconds(device);
        long resetSeconds = resetSeconds(seconds);
        holds.armed(TimeUnit.SECONDS.toMillis(resetSeconds));
        onLoop(() -> keeper.start(device, resetSeconds));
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

    private void holdsChanged() {
        keeper.checkScope();
        sendKeepalive();
    }

    private void sendKeepalive() {
        Watchdog device = opened;
        if (device == null) {
            return;
        }
        boolean isOverdue = holds.isOverdue();
        if (isOverdue && !wasOverdue) {
            LOG.warn("A singleton must stop. The watchdog resets this machine unless its units are released in time.");
        } else if (wasOverdue && !isOverdue) {
            LOG.info("The singleton has released its units, so the watchdog gets keepalives again.");
        }
        wasOverdue = isOverdue;
        if (process.expiry().get() != null) {
            LOG.error(Priority.ALERT, "NOT tickling the watchdog!");
        } else if (!isOverdue) {
            try {
                device.keepAlive();
                fault = null;
            } catch (IOException e) {
                Problem problem = WatchdogProblems.keepaliveFailed(path, FileErrors.reason(e));
                if (!problem.equals(fault)) {
                    LOG.error("{}", WatchdogProblems.logLine(problem));
                }
                fault = problem;
            }
        }
        keeper.check();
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
