package carousel.metrics.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.diagnosis.ClusterHealth;
import carousel.api.diagnosis.Diagnosis;
import carousel.api.diagnosis.HealthReport;
import carousel.api.diagnosis.Problem;
import carousel.api.diagnosis.Problem.Severity;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ProblemCollectorTest {
    static ClusterHealth healthOf(FixedNode node, Problem... problems) {
        return () -> Diagnosis.of(node).thenApply(diagnosis -> HealthReport.of(diagnosis, List.of(problems)));
    }

    private static Map<Labels, Double> gauge(ClusterHealth health, String name) {
        return new ProblemCollector(health)
                .collect().stream()
                        .filter(snapshot -> snapshot.getMetadata().getName().equals(name))
                        .flatMap(snapshot -> ((GaugeSnapshot) snapshot).getDataPoints().stream())
                        .collect(Collectors.toMap(point -> point.getLabels(), point -> point.getValue()));
    }

    private static Labels labels(String kind, String level, String subject, String node) {
        return Labels.of("kind", kind, "level", level, "subject", subject, "node_name", node);
    }

    @Test
    void exportsOneSeriesForEachNodeEvenIfProblemsShareTheirLabels() {
        ClusterHealth health = healthOf(
                new FixedNode(),
                new Problem(Severity.CRITICAL, "singleton_down", "web", "Down.", ""),
                new Problem(Severity.WARNING, "configuration", "", List.of(7, 8), "One.", ""),
                new Problem(Severity.WARNING, "configuration", "", List.of(7), "Another.", ""));
        assertEquals(
                Map.of(
                        labels("singleton_down", "critical", "web", ""), 1.0,
                        labels("configuration", "warning", "", "node 7"), 1.0,
                        labels("configuration", "warning", "", "node 8"), 1.0),
                gauge(health, "carousel_problem"));
        assertEquals(
                Map.of(
                        Labels.of("level", "critical"), 1.0,
                        Labels.of("level", "warning"), 2.0,
                        Labels.of("level", "note"), 0.0),
                gauge(health, "carousel_problems"));
    }

    @Test
    void aNodeThatCannotReportDoesNotLookHealthy() {
        assertEquals(
                Map.of(labels("node_unresponsive", "warning", "", ""), 1.0),
                gauge(() -> CompletableFuture.failedFuture(new IllegalStateException()), "carousel_problem"));
    }
}
