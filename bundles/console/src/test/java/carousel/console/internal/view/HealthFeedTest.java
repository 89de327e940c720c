package carousel.console.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.diagnosis.Problem;
import carousel.itest.doubles.Snapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HealthFeedTest {
    private final Snapshots node = new Snapshots(Map.of(1, "a"), 1);

    private final List<CompletableFuture<NodeSnapshot>> queries = new ArrayList<>();
    private long nowNanos;
    private final HealthFeed feed = new HealthFeed(this::query, () -> {}, () -> nowNanos);

    private CompletableFuture<NodeSnapshot> query() {
        queries.add(new CompletableFuture<>());
        return queries.get(queries.size() - 1);
    }

    private HealthSummary after(int seconds) {
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
        return feed.summarise(node.takeWithoutServices().join(), text -> text.replace("hunter2", "***"));
    }

    @Test
    void doesNotClaimHealthWithoutARecentReport() {
        assertFalse(after(0).checked());
        assertEquals(0, after(0).faultCount());
        queries.get(0).complete(node.get());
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
        node.problems = List.of(failed);
        queries.get(0).complete(node.get());
        assertEquals(List.of(new HealthSummary.Fault("Bad ***.", "", true)), after(1).faults());
    }
}
