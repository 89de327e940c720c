package carousel.service.sam.internal.application;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.common.log.Futures;
import carousel.service.sam.internal.application.probe.HealthProbes;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the checks of one instance, one at a time, and counts their failures. Use only on the supervisor's event loop. */
final class HealthChecks {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final int MAX_LOGGED_RESULTS = 16;
    private static final int CHECKS_PER_INTERVAL = 2;

    /** A timer ticks while a check runs. A tick that is late by a whole period shows a pause of the supervisor. */
    private static final int TICKS_PER_INTERVAL = 4;

    // Until the first success, the period is a tenth of the time since the start, within these limits.
    private static final long MIN_START_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_START_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The outcome of one health check. */
    enum Verdict {
        PASSED,
        /** The check has failed, but not {@code fall} times in a row. */
        TOLERATED,
        FAILED,
        /** The node could not run the check. */
        UNKNOWN,
        /** The check has not begun, because the node cannot start a thread. */
        POSTPONED
    }

    private final Application settings;
    private final SupervisorContext context;
    private final EventLoop loop;
    private final long guardId;
    private final Consumer<Verdict> listener;
    private final long intervalNanos;
    private final long createdNanos;
    private final LoopTimer timer;
    private final Set<String> logged = new HashSet<>();
    private boolean isStopped;
    private boolean hasPassed;
    private int failures;
    private String lastFailure = "";
    private String obstacle = "";

    // The latest check
    private boolean isRunning;
    private boolean wasPaused;
    private long beginNanos;
    private long tickNanos;
    private long ticks;

    HealthChecks(Application settings, SupervisorContext context, long guardId, Consumer<Verdict> listener) {
        this.settings = settings;
        this.context = context;
        this.guardId = guardId;
        this.listener = listener;
        loop = context.loop();
        intervalNanos = TimeUnit.MILLISECONDS.toNanos(settings.intervalMillis());
        createdNanos = loop.nanoTime();
        timer = loop.newTimer(this::timerExpired);
    }

    /** Begins the checks. {@code wasHealthy} is whether the instance has passed one under the previous supervisor. */
    void start(boolean wasHealthy) {
        hasPassed = wasHealthy;
        begin();
    }

    void stop() {
        isStopped = true;
        timer.cancel();
    }

    private void begin() {
        isRunning = true;
        wasPaused = false;
        beginNanos = loop.nanoTime();
        tickNanos = beginNanos;
        ticks = 0;
        if (intervalNanos > 0) {
            timer.start(intervalNanos / TICKS_PER_INTERVAL);
        }
        Futures.whenDone(
                context.probes().check(settings, guardId),
                LOG,
                "Handling a health check",
                (result, failure) -> context.onLoop(() -> ended(result, failure)));
    }

    private void timerExpired() {
        if (!isRunning) {
            begin();
            return;
        }
        detectPause();
        timer.start(intervalNanos / TICKS_PER_INTERVAL);
        ticks++;
        if (ticks == TICKS_PER_INTERVAL && context.probes().isWaitingForThread()) {
            ticks = 0;
            notRun("the node cannot start a thread", Verdict.POSTPONED);
        } else if (ticks > TICKS_PER_INTERVAL && ticks % TICKS_PER_INTERVAL == 1) {
            // A check can outlast its own timeout, for example in a name lookup. It then fails once per interval.
            count("timeout");
        }
    }

    private void detectPause() {
        long nowNanos = loop.nanoTime();
        wasPaused |= intervalNanos > 0 && nowNanos - tickNanos > 2 * intervalNanos / TICKS_PER_INTERVAL;
        tickNanos = nowNanos;
    }

    private void ended(@Nullable String result, @Nullable Throwable failure) {
        if (isStopped) {
            return;
        }
        isRunning = false;
        detectPause();
        hasPassed |= "".equals(result);
        // The period is measured between the starts of two checks, so that a slow check does not delay the next one.
        timer.start(Math.max(0, beginNanos + periodNanos(result) - loop.nanoTime()));
        if (result == null) {
            Throwable cause = Futures.cause(Objects.requireNonNull(failure));
            notRun(Objects.toString(cause.getMessage(), cause.toString()), Verdict.UNKNOWN);
        } else if (result.isEmpty() || (!wasPaused && ticks <= TICKS_PER_INTERVAL)) {
            count(result);
        } else {
            listener.accept(Verdict.TOLERATED); // it has been counted, or the pause has used up its timeout
        }
    }

    private long periodNanos(@Nullable String result) {
        if (intervalNanos == 0 || HealthProbes.UNITS_STARTING.equals(result)) {
            return MIN_START_PERIOD_NANOS; // such a check only reads a file
        }
        long usualNanos = intervalNanos / CHECKS_PER_INTERVAL;
        long quickNanos = Math.max(MIN_START_PERIOD_NANOS, (beginNanos - createdNanos) / 10);
        return hasPassed ? usualNanos : Math.min(usualNanos, Math.min(quickNanos, MAX_START_PERIOD_NANOS));
    }

    private void count(String failure) {
        if (!obstacle.isEmpty()) {
            obstacle = "";
            LOG.info("The health check of {} runs again.", settings.name());
        }
        lastFailure = failure;
        if (failure.isEmpty()) {
            failures = 0;
            listener.accept(Verdict.PASSED);
            return;
        }
        if (logged.size() < MAX_LOGGED_RESULTS && logged.add(failure)) {
            LOG.info("The health check of {} does not pass: {}.", settings.name(), failure);
        }
        failures = Math.min(failures + 1, settings.fall());
        listener.accept(hasPassed && failures == settings.fall() ? Verdict.FAILED : Verdict.TOLERATED);
    }

    private void notRun(String reason, Verdict verdict) {
        boolean isNew = obstacle.isEmpty();
        obstacle = Secrets.mask(reason, settings);
        if (isNew) {
            LOG.warn(
                    "Cannot run the health check of {}: {}. The application keeps running unchecked.",
                    settings.name(),
                    obstacle);
        }
        listener.accept(verdict);
    }

    /** Returns how many checks have failed in a row. */
    int failures() {
        return failures;
    }

    /** Returns why the checks cannot be run, or an empty string. */
    String obstacle() {
        return obstacle;
    }

    /** Returns the last result as a suffix for a message, or an empty string if there is none. */
    String resultSuffix() {
        if (!obstacle.isEmpty()) {
            return " (its health check cannot be run: " + obstacle + ")";
        }
        String result = lastFailure.isEmpty() && isRunning ? "timeout" : lastFailure;
        return result.isEmpty() ? "" : " (last result: " + result + ")";
    }
}
