package carousel.engine.internal.process;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when {@link HostWatch} checks the host and the event loop. A query stays pending while its check hangs, so
 * that the status reports the missing result instead of an old one. Thread-safe.
 */
final class HostChecks {
    private static final long PERIOD_MILLIS = 10_000;

    /** A periodic check and a sample of the problems that are this close share one result. */
    private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long BLOCKED_LOOP_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Runs tasks one at a time. A task may block. */
    interface Scheduler {
        void schedule(Runnable task, long delayNanos);
    }

    /** The times are those at which the check began. */
    private record Result(List<Problem> problems, long nanos, long period) {}

    private final Supplier<List<Problem>> host;
    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final LongSupplier epochMillis;
    private final Map<EventLoop, BlockedLoopReport> loops = new ConcurrentHashMap<>();
    private volatile @Nullable Result latest;

    HostChecks(Supplier<List<Problem>> host, Scheduler scheduler, LongSupplier nanoTime, LongSupplier epochMillis) {
        this.host = host;
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.epochMillis = epochMillis;
    }

    /** Starts the periodic checks. */
    void start() {
        scheduleTick(PERIOD_MILLIS);
    }

    void watch(EventLoop loop, BlockedLoopReport report) {
        loops.put(loop, report);
    }

    void unwatch(EventLoop loop) {
        loops.remove(loop);
    }

    /** Returns the result of a check that begins after this call. */
    CompletableFuture<List<Problem>> checkNow() {
        return submit(this::check);
    }

    /** Returns the result of a recent check, or else of a new one. */
    CompletableFuture<List<Problem>> sample() {
        return recent().map(CompletableFuture::completedFuture).orElseGet(() -> submit(this::checkUnlessRecent));
    }

    private CompletableFuture<List<Problem>> submit(Supplier<List<Problem>> query) {
        return CompletableFuture.supplyAsync(query, task -> scheduler.schedule(task, 0));
    }

    private void scheduleTick(long delayMillis) {
        scheduler.schedule(this::tick, TimeUnit.MILLISECONDS.toNanos(delayMillis));
    }

    private void tick() {
        // The node samples its problems at the same instants, so that one wake-up and one check serve both.
        scheduleTick(PERIOD_MILLIS - epochMillis.getAsLong() % PERIOD_MILLIS);
        long deadlineNanos = nanoTime.getAsLong() + BLOCKED_LOOP_NANOS;
        loops.values().forEach(BlockedLoopReport::probe);
        try {
            checkUnlessRecent();
        } finally {
            // A loop that works has usually run its probe by now, and then needs no further wake-up.
            loops.values().stream()
                    .filter(BlockedLoopReport::isProbing)
                    .forEach(
                            loop -> scheduler.schedule(loop::check, Math.max(0, deadlineNanos - nanoTime.getAsLong())));
        }
    }

    private List<Problem> check() {
        long beginNanos = nanoTime.getAsLong();
        long period = period();
        List<Problem> problems = host.get();
        latest = new Result(problems, beginNanos, period);
        return problems;
    }

    private List<Problem> checkUnlessRecent() {
        return recent().orElseGet(this::check);
    }

    /** Ignores a result of the previous period, with which two checks could be more than a period apart. */
    private Optional<List<Problem>> recent() {
        return Optional.ofNullable(latest)
                .filter(result -> nanoTime.getAsLong() - result.nanos() < RECENT_NANOS && result.period() == period())
                .map(Result::problems);
    }

    private long period() {
        return epochMillis.getAsLong() / PERIOD_MILLIS;
    }
}
