package carousel.service.sam.internal.stop;

import carousel.api.internal.ApplicationStops;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.process.DaemonThreads;
import carousel.common.log.Futures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Implements {@link ApplicationStops} by comparing the problems before and after a command. The cluster's list of
 * problems already reaches every node and every kind of application, so the watches need no messages of their own. The
 * time in its message distinguishes a kill from an earlier one. Thread-safe.
 */
public final class StopWatches implements ApplicationStops {
    static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    /** A member that does not respond delays the list of problems by 4 s. */
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

    /** The kind of the problem that names the members whose problems are missing from the list. */
    private static final String NO_REPORT = "no_report";

    private static final Set<String> KINDS = Set.of(KillLog.KILLED, KillLog.STOPPING);

    private static final Problem UNKNOWN = new Problem(
            Problem.Severity.WARNING,
            NO_REPORT,
            "",
            "The node could not find out whether an application had to be killed.",
            "Check \"carousel cluster status\".");

    /** The node's state, as the watches read it. No method blocks. */
    public interface Sources {
        long stopTimeoutMillis(String name);

        List<Problem> localKills();

        /** Returns a future that completes when the node's shutdown has stopped all applications, or given up. */
        CompletableFuture<Boolean> shutdown();

        boolean isNodeStopping();

        CompletableFuture<List<Problem>> clusterProblems();

        /** Returns the keys of the section {@code sam} that the node has loaded. */
        CompletableFuture<Map<String, String>> section();
    }

    @FunctionalInterface
    public interface Sleeper {
        void sleep(long millis) throws InterruptedException;
    }

    private final Sources sources;
    private final LongSupplier nanoTime;
    private final Sleeper sleeper;

    public StopWatches(Sources sources, LongSupplier nanoTime, Sleeper sleeper) {
        this.sources = sources;
        this.nanoTime = nanoTime;
        this.sleeper = sleeper;
    }

    @Override
    public Duration stopTimeout(String name) {
        return Duration.ofMillis(sources.stopTimeoutMillis(name));
    }

    @Override
    public Watch watchNode() {
        List<Problem> before = sources.localKills();
        return timeout -> sources.localKills().stream()
                .filter(kill -> !before.contains(kill))
                .toList();
    }

    @Override
    public Watch watchShutdown() {
        Watch kills = watchNode();
        CompletableFuture<Boolean> shutdown = sources.shutdown();
        return timeout -> {
            // A framework without Carousel's launcher may ignore the request, so the long wait needs a stop in
            // progress.
            boolean haveAllStopped = await(shutdown, QUERY_TIMEOUT)
                    .or(() -> sources.isNodeStopping() ? await(shutdown, timeout) : Optional.empty())
                    .orElse(false);
            List<Problem> found = kills.await(timeout);
            return found.isEmpty() && !haveAllStopped ? List.of(UNKNOWN) : found;
        };
    }

    @Override
    public Watch watchCluster() {
        // If this query fails, the command also prints earlier kills, each with its time.
        List<Problem> before = await(sources.clusterProblems(), QUERY_TIMEOUT).orElse(List.of());
        return timeout -> awaitStops(before, timeout);
    }

    @Override
    public Watch watchConfiguration() {
        Optional<Map<String, String>> before = await(sources.section(), QUERY_TIMEOUT);
        if (before.filter(Map::isEmpty).isPresent()) {
            return Watch.NONE;
        }
        Watch cluster = watchCluster();
        return timeout -> {
            if (before.isPresent() && before.equals(await(sources.section(), QUERY_TIMEOUT))) {
                return List.of();
            }
            // The nodes do not acknowledge that their supervisors have read a reloaded file.
            return pause(POLL_INTERVAL) ? cluster.await(timeout) : List.of(UNKNOWN);
        };
    }

    @Override
    public Progress showProgress(Consumer<String> lines) {
        ProgressLines progress = new ProgressLines(lines);
        long beginNanos = nanoTime.getAsLong();
        // Only a new thread inherits the streams of the command.
        Thread reporter = DaemonThreads.startWhenPossible(DaemonThreads.create("carousel-sam-progress", () -> {
            while (pause(PROGRESS_INTERVAL)) {
                List<Problem> problems =
                        await(sources.clusterProblems(), QUERY_TIMEOUT).orElse(List.of());
                progress.show(
                        problems,
                        Duration.ofNanos(nanoTime.getAsLong() - beginNanos).toSeconds());
            }
        }));
        return () -> {
            progress.close();
            reporter.interrupt();
        };
    }

    private List<Problem> awaitStops(List<Problem> before, Duration timeout) {
        long beginNanos = nanoTime.getAsLong();
        while (true) {
            List<Problem> news = await(sources.clusterProblems(), QUERY_TIMEOUT).orElse(List.of(UNKNOWN)).stream()
                    .filter(problem -> problem.kind().equals(NO_REPORT)
                            || (KINDS.contains(problem.kind()) && !before.contains(problem)))
                    .toList();
            boolean isStopping =
                    news.stream().anyMatch(problem -> problem.kind().equals(KillLog.STOPPING));
            if (!isStopping || nanoTime.getAsLong() - beginNanos >= timeout.toNanos() || !pause(POLL_INTERVAL)) {
                return news;
            }
        }
    }

    /** Returns false if the thread is interrupted. */
    private boolean pause(Duration time) {
        try {
            sleeper.sleep(time.toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static <T> Optional<T> await(CompletableFuture<T> future, Duration timeout) {
        try {
            return Futures.tryAwait(future, timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
