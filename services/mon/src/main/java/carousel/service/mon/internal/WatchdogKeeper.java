package carousel.service.mon.internal;

import carousel.api.internal.os.Watchdogs.Keeper;
import carousel.api.internal.os.Watchdogs.Watchdog;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.os.FileErrors;
import carousel.common.bundle.BundleFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the keeper, a process that shares the open device and outlives the node. Linux allows only one open of a
 * watchdog, so no other program can postpone the reset meanwhile, as systemd would by ten minutes at each reboot.
 *
 * <p>The keeper sends no keepalives, and the node grants no first hold until the keeper is ready. The keeper has its
 * own scope without default dependencies, so it survives a kill of the node's cgroup and the stop of all units. Across
 * a restart of the bundle, the old descriptor and keeper stay until the last hold is released. If both processes are
 * killed, the host still resets in time, unless a shutdown or another program takes the device.
 * {@code itests/softdog/run} tests these resets in User Mode Linux.
 *
 * <p>Call all methods on the event loop, except {@link #protects}, {@link #failure} and {@link #kill}.
 */
final class WatchdogKeeper {
    private static final Logger LOG = LoggerFactory.getLogger("WD");
    private static final long START_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long START_TIMEOUT_SECONDS = 30;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final String READY = "ready\n";

    private final WatchdogProcess process;
    private final EventLoop loop;
    private final LoopTimer timer;
    private @Nullable Watchdog device;
    private long resetSeconds;
    private long startNanos;
    private boolean isStopped;

    private volatile @Nullable Keeper child;
    private volatile boolean isReady;
    private volatile @Nullable String failure;

    WatchdogKeeper(WatchdogProcess process, EventLoop loop) {
        this.process = process;
        this.loop = loop;
        this.timer = loop.newTimer(this::advance);
    }

    /** Starts a keeper that outlives the node by this time. */
    void start(Watchdog opened, long seconds) {
        device = opened;
        resetSeconds = seconds;
        advance();
    }

    /** Returns whether a keeper has confirmed that it would outlive the node. */
    boolean protects() {
        return isReady && process.keeperScope() != KeeperScope.NOT_PERMITTED;
    }

    /** Returns why the last start has failed, or null. */
    @Nullable
    String failure() {
        return failure;
    }

    /** Replaces a keeper that has exited. Each keepalive calls this, so a running keeper needs no timer. */
    void check() {
        Keeper present = child;
        if (isReady && present != null && !present.isRunning()) {
            LOG.warn("The process that keeps the watchdog open has exited. Starting another.");
            discard(present);
            advance();
        }
    }

    /** Kills a keeper that would die with the node's unit, so that {@link #check} replaces it. */
    void checkScope() {
        Keeper present = child;
        if (isReady && present != null) {
            process.worker().execute(() -> {
                if (process.keeperScope().wasLeftBy(present.pid())) {
                    present.kill();
                }
            });
        }
    }

    /** Starts no further keeper. The present one keeps running. */
    void stop() {
        isStopped = true;
        timer.cancel();
    }

    /** Kills the keeper and waits for its exit. Call it after {@link #stop} and the worker's earlier tasks. */
    void kill() {
        Keeper present = child;
        if (present != null) {
            present.kill();
        }
    }

    private void advance() {
        Watchdog opened = device;
        Keeper present = child;
        if (isStopped || opened == null) {
            return;
        }
        if (present == null) {
            startNanos = loop.nanoTime();
            process.worker().execute(() -> spawn(opened));
        } else if (!present.isRunning()) {
            retryLater("it exited with the output \"" + present.output().strip() + "\"");
            discard(present);
        } else if (present.output().endsWith(READY)) {
            failure = null;
            isReady = true;
        } else if (loop.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS)) {
            retryLater("it was not ready within " + START_TIMEOUT_SECONDS + " s");
            discard(present);
        } else {
            timer.start(START_POLL_NANOS);
        }
    }

    private void spawn(Watchdog opened) {
        List<String> command = new ArrayList<>(process.keeperScope().commandPrefix());
        try {
            command.addAll(List.of("bash", "-c", launcher(resetSeconds)));
            child = opened.share(command);
            loop.tryExecute(this::advance);
        } catch (IOException e) {
            loop.tryExecute(() -> retryLater(command.get(0) + ": " + FileErrors.reason(e)));
        }
    }

    /** Returns the code that runs {@code keeper.sh}. At the end of a shutdown, systemd spares names that begin with "@". */
    private static String launcher(long seconds) throws IOException {
        String script = new String(BundleFiles.read(WatchdogKeeper.class, "/keeper.sh"), StandardCharsets.UTF_8)
                .replaceAll("(?m)^#.*\n", "");
        return "reset_seconds=" + seconds + " exec -a @carousel-watchdog bash -c '" + script.replace("'", "'\"'\"'")
                + "'";
    }

    private void discard(Keeper present) {
        isReady = false;
        child = null;
        process.worker().execute(present::kill);
    }

    private void retryLater(String reason) {
        if (isStopped) {
            return;
        }
        if (failure == null) {
            LOG.warn("{}", WatchdogProblems.logLine(WatchdogProblems.noKeeper(reason)));
        }
        failure = reason;
        timer.start(RETRY_NANOS);
    }
}
