package carousel.engine.internal.process;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.service.NodeStatistics;
import carousel.api.service.SchedulingMiss;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Warns when the event loop has not run for so long that the ring may consider the node failed, for example because the
 * machine was suspended or overloaded. Corosync logs the same warning (logging reference, section 8).
 */
public final class SchedulingMonitor {
    private static final Logger LOG = SubsystemLog.of("MAIN");
    private static final long NANOS_PER_MILLISECOND = 1_000_000;
    private static final int CHECKS_PER_PAUSE = 3;
    private static final double THRESHOLD = 0.8;

    private final EventLoop loop;
    private final ArrayDeque<SchedulingMiss> misses = new ArrayDeque<>();
    private final LongSupplier toleratedPauseMillis;

    /** The tolerated pause for which the timer was started. */
    private long pauseMillis;

    private final LoopTimer timer;
    private long lastNanos;

    public SchedulingMonitor(EventLoop loop, LongSupplier toleratedPauseMillis) {
        this.loop = loop;
        this.toleratedPauseMillis = toleratedPauseMillis;
        timer = loop.newTimer(this::check);
    }

    /**
     * Restarts the check timer if the tolerated pause has changed. Otherwise the timer's old, longer interval could be
     * reported as a scheduling pause.
     */
    public void toleratedPauseChanged() {
        if (timer.isRunning() && pauseMillis != toleratedPauseMillis.getAsLong()) {
            start();
        }
    }

    /** Returns the recorded scheduling pauses, newest first. */
    public List<SchedulingMiss> misses() {
        return List.copyOf(misses);
    }

    public void clearMisses() {
        misses.clear();
    }

    public void start() {
        lastNanos = loop.nanoTime();
        pauseMillis = toleratedPauseMillis.getAsLong();
        timer.start(periodNanos());
    }

    /** Checks early if the timer is due before the next heartbeat, which saves an idle node a wake-up. */
    public void afterHeartbeat() {
        if (timer.isRunning() && loop.nanoTime() + HeartbeatUser.HEARTBEAT_NANOS - lastNanos >= periodNanos()) {
            check();
        }
    }

    private long periodNanos() {
        return pauseMillis * NANOS_PER_MILLISECOND / CHECKS_PER_PAUSE;
    }

    public void stop() {
        timer.cancel();
    }

    private void check() {
        long elapsedNanos = loop.nanoTime() - lastNanos;
        long nowEpochMillis = System.currentTimeMillis();
        String warning = warning(elapsedNanos, nowEpochMillis);
        if (warning != null) {
            LOG.warn(warning);
            recordMiss(nowEpochMillis, elapsedNanos);
        }
        start();
    }

    void recordMiss(long nowEpochMillis, long elapsedNanos) {
        if (misses.size() == NodeStatistics.MAX_MISSES) {
            misses.removeLast();
        }
        misses.addFirst(new SchedulingMiss(nowEpochMillis, (float) elapsedNanos / NANOS_PER_MILLISECOND));
    }

    /** Returns the warning for a pause of this length, or null if the pause is within the threshold. */
    @Nullable
    String warning(long elapsedNanos, long nowEpochMillis) {
        double elapsedMillis = (double) elapsedNanos / NANOS_PER_MILLISECOND;
        double thresholdMillis = pauseMillis * THRESHOLD;
        return elapsedMillis <= thresholdMillis
                ? null
                : String.format(
                        Locale.ROOT,
                        "Corosync main process was not scheduled (@%d) for %.4f ms (threshold is %.4f ms)."
                                + " Consider token timeout increase.",
                        nowEpochMillis,
                        elapsedMillis,
                        thresholdMillis);
    }
}
