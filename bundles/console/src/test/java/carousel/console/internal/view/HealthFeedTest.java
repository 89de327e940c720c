package carousel.console.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.diagnosis.Diagnosis;
import carousel.api.diagnosis.HealthReport;
import carousel.api.diagnosis.Problem;
import carousel.api.internal.ClusterAssessment;
import carousel.api.internal.StopImpact;
import carousel.api.knet.ConnectivityView;
import carousel.api.totem.FailoverStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HealthFeedTest {
    private static final Diagnosis ALONE =
            new Diagnosis(1, Map.of(1, "a"), List.of(1), ConnectivityView.NONE, FailoverStatus.OFF);

    private static final StopImpact SAFE = new StopImpact(true, List.of(), List.of(), "");

    private final List<CompletableFuture<HealthReport>> queries = new ArrayList<>();
    private long nowNanos;
    private final HealthFeed feed = new HealthFeed(
            () -> query().thenApply(report -> new ClusterAssessment(report, (operation, nodeIds) -> SAFE, Map.of(), 1)),
            () -> {},
            () -> nowNanos);

    private CompletableFuture<HealthReport> query() {
        queries.add(new CompletableFuture<>());
        return queries.get(queries.size() - 1);
    }

    private HealthSummary after(int seconds) {
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
        return feed.summarise(ALONE, text -> text.replace("hunter2", "***"));
    }

    @Test
    void doesNotClaimHealthWithoutARecentReport() {
        assertFalse(after(0).checked());
        queries.get(0).complete(HealthReport.of(ALONE, List.of()));
        assertTrue(after(1).checked());
        assertTrue(feed.impactOf(1, List.of(1)).isSafe());
        assertFalse(feed.impactOf(1, List.of(1, 2)).isSafe());
        assertFalse(after(60).checked());
        assertFalse(after(60).checked());
        assertFalse(feed.impactOf(1, List.of(1)).isSafe());
        assertEquals(2, queries.size());
        queries.get(1).completeExceptionally(new IllegalStateException());
        assertEquals(1, after(1).faultCount());
    }

    @Test
    void masksSecretsInProblems() {
        after(0);
        Problem failed = new Problem(Problem.Severity.CRITICAL, "application_down", "db", "Bad hunter2.", "");
        queries.get(0).complete(HealthReport.of(ALONE, List.of(failed)));
        assertEquals(List.of(new HealthSummary.Fault("Bad ***.", "", true)), after(1).faults());
    }
}
