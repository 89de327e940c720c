package carousel.service.sam.internal.singleton;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.Application;
import carousel.common.log.Futures;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the host has what the singletons need, and keeps the latest results. A check can start processes, so it
 * runs only on request, and repeats only while it finds a problem. Use only on the supervisor's event loop.
 */
final class HostChecks {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** How old a result may be, and still count as evidence, if the next check is slow. */
    static final long MAX_AGE_MILLIS = 15_000;

    static final long REPEAT_MILLIS = 5000;

    /** A result is reused for this multiple of the check's duration, so that frequent queries cost little CPU time. */
    private static final int REUSE_FACTOR = 20;

    private static final class Check {
        CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
        String problem = "";
        boolean hasResult;

        /** When the check began that gave the result. */
        long beginNanos;

        long reuseNanos;
    }

    private final EventLoop loop;
    private final Function<Application, CompletableFuture<String>> probe;
    private final Runnable changed;
    private final LoopTimer repetition;
    private final Map<Application, Check> checks = new HashMap<>();

    /**
     * Creates the checks, none of which has a result yet.
     *
     * @param probe returns what the host lacks for an application, or an empty string
     * @param changed called when {@link #problem} has changed
     */
    HostChecks(EventLoop loop, Function<Application, CompletableFuture<String>> probe, Runnable changed) {
        this.loop = loop;
        this.probe = probe;
        this.changed = changed;
        repetition = loop.newTimer(() -> Map.copyOf(checks).forEach((singleton, check) -> {
            if (!check.problem.isEmpty()) {
                begin(singleton, check);
            }
        }));
    }

    /** Forgets the results of all other settings. */
    void retain(Collection<Application> singletons) {
        checks.keySet().retainAll(singletons);
    }

    /** Checks the host again. The future completes on the event loop, with the check or after the timeout. */
    CompletableFuture<Void> refresh(Application singleton, long timeoutMillis) {
        Check check = checks.computeIfAbsent(singleton, first -> new Check());
        if (check.hasResult && loop.nanoTime() - check.beginNanos < check.reuseNanos) {
            return CompletableFuture.completedFuture(null);
        }
        begin(singleton, check);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        LoopTimer timeout = loop.newTimer(() -> ended.complete(null));
        timeout.start(TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
        Futures.ignore(check.running.thenRun(() -> {
            timeout.cancel();
            ended.complete(null);
        }));
        return ended;
    }

    /** Starts a check. One that hangs is not repeated. */
    private void begin(Application singleton, Check check) {
        if (!check.running.isDone()) {
            return;
        }
        check.running = new CompletableFuture<>();
        long beginNanos = loop.nanoTime();
        Futures.whenDone(
                probe.apply(singleton),
                LOG,
                "Checking the host for " + singleton.name(),
                (found, failure) -> loop.tryExecute(() -> {
                    record(check, beginNanos, found != null ? found : "its host cannot be checked (" + failure + ")");
                    check.running.complete(null);
                }));
    }

    private void record(Check check, long beginNanos, String problem) {
        check.hasResult = true;
        check.beginNanos = beginNanos;
        check.reuseNanos =
                Math.min(REUSE_FACTOR * (loop.nanoTime() - beginNanos), TimeUnit.MILLISECONDS.toNanos(REPEAT_MILLIS));
        if (!problem.equals(check.problem)) {
            check.problem = problem;
            changed.run();
        }
        if (!problem.isEmpty() && !repetition.isRunning()) {
            repetition.start(TimeUnit.MILLISECONDS.toNanos(REPEAT_MILLIS));
        }
    }

    /** Returns what the host lacked at the latest check, without a final period, or an empty string. */
    String problem(Application singleton) {
        Check check = checks.get(singleton);
        return check == null ? "" : check.problem;
    }

    boolean hasRecentResult(Application singleton) {
        Check check = checks.get(singleton);
        return check != null
                && check.hasResult
                && loop.nanoTime() - check.beginNanos < TimeUnit.MILLISECONDS.toNanos(MAX_AGE_MILLIS);
    }
}
