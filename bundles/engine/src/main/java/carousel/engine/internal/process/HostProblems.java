package carousel.engine.internal.process;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reports replaced installations, a missing optimising compiler and failed thread starts, and logs each problem when it
 * begins. Not thread-safe.
 */
final class HostProblems {
    private static final long SHORTAGE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<Map<String, String>> replacedFiles;
    private final Supplier<Optional<String>> reasonToOptimise;
    private final LongSupplier failedStarts;
    private final LongSupplier nanoTime;
    private final Consumer<String> log;

    private Set<String> logged = Set.of();
    private long knownFailedStarts;
    private long shortageEndNanos;

    /** @param replacedFiles returns a replaced file for each of the keys {@code java} and {@code carousel} that has one */
    HostProblems(
            Supplier<Map<String, String>> replacedFiles,
            Supplier<Optional<String>> reasonToOptimise,
            LongSupplier failedStarts,
            LongSupplier nanoTime,
            Consumer<String> log) {
        this.replacedFiles = replacedFiles;
        this.reasonToOptimise = reasonToOptimise;
        this.failedStarts = failedStarts;
        this.nanoTime = nanoTime;
        this.log = log;
        knownFailedStarts = failedStarts.getAsLong();
        shortageEndNanos = nanoTime.getAsLong();
    }

    List<Problem> check() {
        List<Problem> problems = new ArrayList<>();
        replacedFiles.get().forEach((part, file) -> problems.add(restartNeeded(part, file)));
        reasonToOptimise.get().map(HostProblems::restartAdvised).ifPresent(problems::add);
        if (isShortOfThreads()) {
            problems.add(new Problem(
                    Severity.WARNING,
                    "thread_shortage",
                    "",
                    "Threads could not be started within the last minute, so requests were delayed or failed.",
                    "Raise the task limit (TasksMax, pids.max or ulimit -u), or stop the processes that use it up."));
        }
        problems.stream()
                .filter(problem -> !logged.contains(key(problem)))
                .forEach(problem -> log.accept(problem.message() + " " + problem.advice()));
        logged = problems.stream().map(HostProblems::key).collect(Collectors.toSet());
        return List.copyOf(problems);
    }

    private static String key(Problem problem) {
        return problem.kind() + " " + problem.subject();
    }

    private static Problem restartNeeded(String part, String file) {
        return new Problem(
                Severity.WARNING,
                "restart_needed",
                part,
                "The node needs a restart, because " + (part.equals("java") ? "its JDK" : "Carousel")
                        + " was updated or removed after it started (" + file + ").",
                "It keeps running the old version until then. Restart one node at a time.");
    }

    private static Problem restartAdvised(String reason) {
        return new Problem(
                Severity.NOTE,
                "restart_advised",
                "",
                "A restart would make the node faster. It runs without the JVM's optimising compiler, but " + reason
                        + ".",
                "Restart one node at a time. If this note stays, add -Dcarousel.compiler=optimising to jvm.options.");
    }

    private boolean isShortOfThreads() {
        long failed = failedStarts.getAsLong();
        long nowNanos = nanoTime.getAsLong();
        if (failed != knownFailedStarts) {
            knownFailedStarts = failed;
            shortageEndNanos = nowNanos + SHORTAGE_NANOS;
        }
        return shortageEndNanos - nowNanos > 0;
    }
}
