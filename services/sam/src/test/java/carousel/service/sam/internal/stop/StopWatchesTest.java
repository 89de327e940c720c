package carousel.service.sam.internal.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.ApplicationStops.Watch;
import carousel.api.internal.diagnosis.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StopWatchesTest implements StopWatches.Sources {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Problem EARLIER = problem(KillLog.KILLED, "At 10:00");
    private static final Problem KILL = problem(KillLog.KILLED, "At 11:00");
    private static final Problem STOPPING = problem(KillLog.STOPPING, "Stopping");

    /** The problems from each time on. */
    private final TreeMap<Long, List<Problem>> problemsByMillis = new TreeMap<>(Map.of(0L, List.of(EARLIER)));

    private final CompletableFuture<Boolean> shutdown = new CompletableFuture<>();
    private Map<String, String> section = Map.of("sam.application.0.name", "db");
    private boolean responds = true;
    private int queries;
    private long nowMillis;
    private final StopWatches watches =
            new StopWatches(this, () -> TimeUnit.MILLISECONDS.toNanos(nowMillis), millis -> nowMillis += millis);

    private static Problem problem(String kind, String message) {
        return new Problem(Problem.Severity.WARNING, kind, "db", message, "");
    }

    private static List<String> kinds(List<Problem> problems) {
        return problems.stream().map(Problem::kind).toList();
    }

    @Override
    public long stopTimeoutMillis(String name) {
        throw new AssertionError("no watch needs the timeout");
    }

    @Override
    public List<Problem> localKills() {
        return problemsByMillis.floorEntry(nowMillis).getValue();
    }

    @Override
    public CompletableFuture<Boolean> shutdown() {
        return shutdown;
    }

    @Override
    public boolean isNodeStopping() {
        return shutdown.isDone();
    }

    @Override
    public CompletableFuture<List<Problem>> clusterProblems() {
        queries++;
        return responds
                ? CompletableFuture.completedFuture(localKills())
                : CompletableFuture.failedFuture(new IllegalStateException("stopped"));
    }

    @Override
    public CompletableFuture<Map<String, String>> section() {
        return CompletableFuture.completedFuture(section);
    }

    @Test
    void waitsForAStopAndReturnsOnlyItsKill() {
        Watch watch = watches.watchCluster();
        problemsByMillis.put(0L, List.of(EARLIER, STOPPING));
        problemsByMillis.put(30_000L, List.of(EARLIER, KILL, problem("application_down", "Down")));
        assertEquals(List.of(KILL), watch.await(MINUTE));
        assertEquals(30_000, nowMillis);
    }

    @Test
    void returnsAStopThatOutlastsTheTimeout() {
        Watch watch = watches.watchCluster();
        problemsByMillis.put(0L, List.of(STOPPING));
        assertEquals(List.of(STOPPING), watch.await(MINUTE));
        assertEquals(MINUTE.toMillis(), nowMillis);
    }

    @Test
    void doesNotWaitForTheStopOfAnotherCommand() {
        problemsByMillis.put(0L, List.of(STOPPING));
        assertEquals(List.of(), watches.watchCluster().await(MINUTE));
        assertEquals(0, nowMillis);
    }

    @Test
    void missingReportIsNoSuccess() {
        problemsByMillis.put(0L, List.of(problem("no_report", "No report")));
        Watch watch = watches.watchCluster();
        assertEquals(List.of("no_report"), kinds(watch.await(MINUTE)));
        problemsByMillis.put(0L, List.of());
        responds = false;
        assertEquals(List.of("no_report"), kinds(watch.await(MINUTE)));
    }

    @Test
    void changeOfTheConfigurationWaitsOnlyIfItConcernsApplications() {
        Watch watch = watches.watchConfiguration();
        problemsByMillis.put(500L, List.of(STOPPING));
        problemsByMillis.put(5000L, List.of(KILL));
        assertEquals(List.of(), watch.await(MINUTE));
        assertEquals(0, nowMillis);
        section = Map.of();
        assertEquals(List.of(KILL), watch.await(MINUTE));
    }

    @Test
    void configurationWithoutApplicationsCostsNoQuery() {
        section = Map.of();
        assertEquals(List.of(), watches.watchConfiguration().await(MINUTE));
        assertEquals(0, queries);
    }

    @Test
    void shutdownReturnsItsKillOrThatItHasGivenUp() {
        Watch watch = watches.watchShutdown();
        shutdown.complete(false);
        assertEquals(List.of("no_report"), kinds(watch.await(MINUTE)));
        problemsByMillis.put(0L, List.of(EARLIER, KILL));
        assertEquals(List.of(KILL), watch.await(MINUTE));
    }
}
