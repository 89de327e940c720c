package carousel.service.sam.internal.application;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.common.log.Futures;
import carousel.service.sam.internal.host.Units;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops the units of an application, and repeats that until all are released. Use only on the supervisor's event loop. */
final class UnitRelease {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final long MIN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Each attempt searches the open files of all processes. */
    private static final long MAX_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** One attempt can use up its time on a slow host, or while systemd is re-executed, before it has asked for a stop. */
    private static final int OVERDUE_ATTEMPTS = 3;

    private final EventLoop loop;
    private final Units units;
    private final String name;
    private final List<String> parts;
    private final Runnable done;
    private final LoopTimer timer;
    private final long beginNanos;
    private long killNanos;
    private List<Problem> problems = List.of();
    private boolean isCancelled;
    private @Nullable String lastRemaining;
    private int attemptsWithSameResult;

    /** {@code parts} are stopped if the application has no record of a start. */
    UnitRelease(EventLoop loop, Units units, String name, List<String> parts, Runnable done) {
        this.loop = loop;
        this.units = units;
        this.name = name;
        this.parts = parts;
        this.done = done;
        timer = loop.newTimer(this::attempt);
        beginNanos = loop.nanoTime();
    }

    /** Begins the release. Services that still run after this time are killed. */
    void start(long graceMillis) {
        killNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(graceMillis);
        attempt();
    }

    /** Kills the services now. An attempt that still waits for them then ends by itself. */
    void endGrace() {
        if (killNanos - loop.nanoTime() > 0) {
            start(0);
        }
    }

    private void attempt() {
        long graceMillis = Math.max(0, TimeUnit.NANOSECONDS.toMillis(killNanos - loop.nanoTime()));
        Futures.whenDone(
                units.release(name, parts, graceMillis),
                LOG,
                "Stopping the units of " + name,
                (remaining, failure) -> loop.tryExecute(() -> attempted(remaining, failure)));
    }

    private void attempted(@Nullable String remaining, @Nullable Throwable failure) {
        if (isCancelled) {
            return;
        }
        if (remaining != null && remaining.isEmpty()) {
            if (!problems.isEmpty()) {
                LOG.info("All units of application {} are now released.", name);
            }
            cancel();
            done.run();
            return;
        }
        long elapsedNanos = loop.nanoTime() - beginNanos;
        attemptsWithSameResult = Objects.equals(remaining, lastRemaining) ? attemptsWithSameResult + 1 : 1;
        lastRemaining = remaining;
        if (elapsedNanos >= OVERDUE_NANOS && (failure != null || attemptsWithSameResult >= OVERDUE_ATTEMPTS)) {
            Problem problem = failure == null
                    ? UnitProblems.notReleased(name, String.valueOf(remaining), mountUsers())
                    : UnitProblems.releaseUnknown(
                            name, String.valueOf(Futures.cause(failure).getMessage()));
            if (!problems.contains(problem)) {
                LOG.error("{} {}", problem.message(), problem.advice());
            }
            problems = List.of(problem);
        }
        timer.start(Math.min(MAX_DELAY_NANOS, Math.max(MIN_DELAY_NANOS, elapsedNanos / 4)));
    }

    /** Names some of the processes that have kept a mount busy. */
    List<String> mountUsers() {
        return units.mountUsers(name, Duration.ofMillis(Long.MAX_VALUE));
    }

    /** Returns whether a mount has remained for seconds. */
    boolean cannotUnmount() {
        return problems.stream().anyMatch(problem -> problem.kind().equals(UnitProblems.MOUNT_NOT_RELEASED));
    }

    boolean isOfEarlierInstance() {
        return parts.isEmpty();
    }

    /** Returns what has remained for seconds. It has been logged. */
    List<Problem> problems() {
        return problems;
    }

    void cancel() {
        isCancelled = true;
        timer.cancel();
    }
}
