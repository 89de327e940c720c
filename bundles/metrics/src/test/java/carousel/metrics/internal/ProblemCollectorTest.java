package carousel.metrics.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.api.quorum.QuorumState;
import carousel.itest.doubles.FakeCmap;
import carousel.itest.doubles.Snapshots;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ProblemCollectorTest {

    private static Map<Labels, Double> gauge(NodeSnapshot.Source source, String name) {
        return new SnapshotCollector(source, new FakeCmap())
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
        Snapshots node = new Snapshots(Map.of(1, "a"), 1);
        node.problems = List.of(
                new Problem(Severity.CRITICAL, "singleton_down", "web", "Down.", ""),
                new Problem(Severity.WARNING, "configuration", "", List.of(7, 8), "One.", ""),
                new Problem(Severity.WARNING, "configuration", "", List.of(7), "Another.", ""));
        assertEquals(
                Map.of(
                        labels("singleton_down", "critical", "web", ""), 1.0,
                        labels("configuration", "warning", "", "node 7"), 1.0,
                        labels("configuration", "warning", "", "node 8"), 1.0),
                gauge(node, "carousel_problem"));
        assertEquals(
                Map.of(
                        Labels.of("level", "critical"), 1.0,
                        Labels.of("level", "warning"), 2.0,
                        Labels.of("level", "note"), 0.0),
                gauge(node, "carousel_problems"));
    }

    @Test
    void aNodeThatCannotReportDoesNotLookHealthy() {
        class Failing extends Snapshots {
            boolean hasRing = true;

            Failing() {
                super(Map.of(1, "a"), 1);
                quorum = QuorumState.UNDECIDED;
            }

            @Override
            public CompletableFuture<NodeSnapshot> take() {
                return CompletableFuture.failedFuture(new IllegalStateException());
            }

            @Override
            public CompletableFuture<NodeSnapshot> takeWithoutServices() {
                return hasRing ? super.takeWithoutServices() : take();
            }
        }
        Failing node = new Failing();
        Map<Labels, Double> unresponsive = Map.of(labels("node_unresponsive", "warning", "", ""), 1.0);
        assertEquals(unresponsive, gauge(node, "carousel_problem"));
        assertEquals(Map.of(Labels.EMPTY, 0.0), gauge(node, "corosync_quorate"));

        node.hasRing = false;
        assertEquals(unresponsive, gauge(node, "carousel_problem"));
        assertEquals(Map.of(), gauge(node, "corosync_quorate"));
    }
}
