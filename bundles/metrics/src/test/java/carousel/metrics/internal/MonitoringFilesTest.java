package carousel.metrics.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.VotequorumInfo;
import carousel.itest.doubles.FakeCmap;
import carousel.itest.doubles.Snapshots;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the definitions for the manual, the alerting rules and the dashboard against the exported metrics. */
class MonitoringFilesTest {
    private static final Path DOCS = Path.of("../../docs");
    private static final Pattern METRIC = Pattern.compile("\\b(corosync|carousel)_[a-z0-9_]+");

    @ParameterizedTest
    @ValueSource(strings = {"alerts.yml", "dashboard.json"})
    void usesOnlyExportedMetrics(String file) throws IOException {
        Set<String> used = METRIC.matcher(Files.readString(DOCS.resolve("monitoring/" + file)))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
        assertFalse(used.isEmpty());
        used.removeAll(exportedLabels().keySet());
        assertEquals(Set.of(), used);
    }

    @Test
    void definitionsAreExactlyTheExportedMetrics() {
        Map<String, Set<String>> defined = new TreeMap<>();
        for (Metric metric : Metric.all()) {
            assertNull(defined.put(queryName(metric), Set.copyOf(metric.labelNames())), metric.name());
        }
        assertEquals(exportedLabels(), defined);
    }

    private static String queryName(Metric metric) {
        return metric.kind() == MetricRule.Kind.COUNTER ? metric.name() + "_total" : metric.name();
    }

    /** Returns the label names of every metric that a node can export. */
    private static Map<String, Set<String>> exportedLabels() {
        Map<String, Set<String>> metrics = new TreeMap<>();
        for (MetricRule rule : MetricTable.ALL) {
            metrics.put(queryName(rule.metric()), Set.copyOf(rule.labels()));
        }
        for (MultiCollector collector : collectors()) {
            for (MetricSnapshot snapshot : collector.collect()) {
                Set<String> labels = new TreeSet<>();
                snapshot.getDataPoints().get(0).getLabels().forEach(label -> labels.add(label.getName()));
                String total = snapshot instanceof CounterSnapshot ? "_total" : "";
                metrics.put(snapshot.getMetadata().getName() + total, labels);
            }
        }
        return metrics;
    }

    private static List<MultiCollector> collectors() {
        FixedQuorum quorum = new FixedQuorum(new VotequorumInfo(
                new NodeVotes(1, NodeVotes.State.MEMBER, 1, 1, NodeVotes.DeviceFlags.NONE), 1, 1, 1, Set.of(), 0, ""));
        Snapshots node = quorum.node(1);
        node.connectivity = FixedNode.withLossyLink().connectivity().join();
        node.satellites = SatelliteCollectorTest.OVERVIEW;
        return MetricsComponent.collectors(
                node,
                new FakeCmap(),
                () -> List.of(() -> CompletableFuture.completedFuture(
                        Map.of("of the console", Map.entry(Instant.EPOCH, Instant.EPOCH)))));
    }
}
