package carousel.service.mon.internal;

import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.internal.log.Priority;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a resource, {@code resources.system.NAME} or {@code resources.process.PID}, and triggers the action in its key
 * {@code recovery} when it fails (services reference 8). Use only on the event loop.
 */
final class WatchedResource {
    private static final Logger LOG = LoggerFactory.getLogger("WD");
    private static final long DEFAULT_PERIOD_MILLIS = 6000;

    /** A resource fails if it is not updated for this many poll periods, as in Corosync. */
    private static final double TOLERATED_PERIODS = 1.5;

    /** A resource in one of these states is not expected to update its keys. */
    private static final Set<String> IDLE_STATES = Set.of("stopped", "waiting for quorum");

    private final String name;
    private final String prefix;
    private final Icmap map;
    private final EventLoop loop;
    private final Consumer<String> recovery;
    private final LoopTimer timer;
    private String state = "stopped";
    private long lastPeriodMillis;

    /**
     * Creates a resource that is not checked yet.
     *
     * @param prefix the prefix of its keys, including the trailing dot
     * @param recovery called with the value of the key {@code recovery} when the resource fails
     */
    WatchedResource(String prefix, Icmap map, EventLoop loop, Consumer<String> recovery) {
        this.name = prefix.substring(prefix.lastIndexOf('.', prefix.length() - 2) + 1, prefix.length() - 1);
        this.prefix = prefix;
        this.map = map;
        this.loop = loop;
        this.recovery = recovery;
        this.timer = loop.newTimer(this::check);
    }

    /** Starts checking a new resource. The first check is delayed, so that its monitor has time to start. */
    void start() {
        if (!isWatched()) {
            LOG.info("resource {} missing a recovery key.", name);
        }
        schedule(Math.max(2 * periodMillis(), DEFAULT_PERIOD_MILLIS));
    }

    /**
     * Restarts the timer after the resource's state or a setting has changed. The next check waits for the longer of
     * the old and new poll periods, so that the resource's monitor has time to switch to the new one.
     */
    void changed() {
        schedule(Math.max(lastPeriodMillis, periodMillis()));
    }

    private void schedule(long delayMillis) {
        lastPeriodMillis = periodMillis();
        if (isWatched() && !IDLE_STATES.contains(text("state"))) {
            transitionTo("running", "config_changed");
            timer.start(TimeUnit.MILLISECONDS.toNanos(delayMillis));
        } else {
            timer.cancel();
            transitionTo("stopped", "config_changed");
        }
    }

    boolean isWatched() {
        return !text(ResourceKeys.RECOVERY.name()).isEmpty();
    }

    void stop() {
        timer.cancel();
    }

    private String text(String key) {
        return map.get(prefix + key) instanceof CmapValue.StringValue value ? value.text() : "";
    }

    private long declaredPeriodMillis() {
        return map.get(prefix + "poll_period") instanceof CmapValue.IntegerValue value
                ? value.number()
                : DEFAULT_PERIOD_MILLIS;
    }

    private long periodMillis() {
        long period = declaredPeriodMillis();
        return MonitoredResource.isValidPeriod(period) ? period : DEFAULT_PERIOD_MILLIS;
    }

    private void check() {
        if (isFailed()) {
            LOG.error(Priority.CRIT, "{} resource \"{}\" failed!", text(ResourceKeys.RECOVERY.name()), name);
            transitionTo("failed", "failure");
            recovery.accept(text(ResourceKeys.RECOVERY.name()));
        } else {
            timer.start(TimeUnit.MILLISECONDS.toNanos(periodMillis()));
        }
    }

    private boolean isFailed() {
        // Another thread may stop the resource and delete its keys at any time. Read "state" and "last_updated" from
        // one snapshot, so that a clean stop is not mistaken for a running resource without "last_updated".
        var keys = map.entries(prefix);
        if (!(keys.get(prefix + "state") instanceof CmapValue.StringValue reported)
                || IDLE_STATES.contains(reported.text())) {
            return false;
        }
        if (reported.text().equals("disabled")
                || !(keys.get(prefix + "last_updated") instanceof CmapValue.IntegerValue updated)) {
            return true;
        }
        // 0 is the initial value: the monitor has not started yet.
        return updated.number() != 0
                && (isLate(updated.number()) || reported.text().equals("failed"));
    }

    private boolean isLate(long updatedNanos) {
        long declaredMillis = declaredPeriodMillis();
        if (declaredMillis == 0) {
            return false; // An application without health checks never updates its keys.
        }
        long periodMillis = Math.max(declaredMillis, periodMillis());
        long silentMillis = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - updatedNanos);
        long lateMillis = silentMillis - (long) (periodMillis * TOLERATED_PERIODS);
        if (lateMillis > 0) {
            LOG.error("last_updated {} ms too late, period:{}.", lateMillis, periodMillis);
        }
        return lateMillis > 0;
    }

    private void transitionTo(String next, String event) {
        if (!next.equals(state)) {
            LOG.info("Fsm:{} event \"{}\", state \"{}\" --> \"{}\"", name, event, state, next);
            state = next;
        }
    }
}
