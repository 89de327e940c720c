package carousel.metrics.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.api.cmap.CmapValue;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.VotequorumInfo;
import carousel.itest.doubles.FakeCmap;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the metric reference, the alerting rules and the dashboard against the exported metrics. */
class MonitoringFilesTest {
    private static final Path DOCS = Path.of("../../docs");
    private static final Pattern METRIC = Pattern.compile("\\b(corosync|carousel)_[a-z0-9_]+");
    private static final Pattern REFERENCE_ROW =
            Pattern.compile("(?m)^\\| `((?:corosync|carousel|ha_cluster)_\\w+)(?:\\{(.*)})?` \\|");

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
    void referenceListsExactlyTheExportedMetricsAndLabels() throws IOException {
        Map<String, Set<String>> documented = new TreeMap<>();
        REFERENCE_ROW
                .matcher(Files.readString(DOCS.resolve("metrics.md")))
                .results()
                .forEach(row -> documented.put(
                        row.group(1),
                        row.group(2) == null ? Set.of() : Set.of(row.group(2).split(",", -1))));

        assertEquals(Set.of(), difference(exportedLabels(), documented), "missing from docs/metrics.md");
        assertEquals(Set.of(), difference(documented, exportedLabels()), "documented but not exported");
    }

    private static Set<Map.Entry<String, Set<String>>> difference(
            Map<String, Set<String>> all, Map<String, Set<String>> excluded) {
        return all.entrySet().stream()
                .filter(entry -> !excluded.entrySet().contains(entry))
                .collect(Collectors.toSet());
    }

    /** Returns the label names of every metric that a node can export. */
    private static Map<String, Set<String>> exportedLabels() {
        Map<String, Set<String>> metrics = new TreeMap<>();
        for (MetricRule rule : MetricTable.ALL) {
            String unit = rule.unit() == null ? "" : "_" + rule.unit();
            String total = rule.kind() == MetricRule.Kind.COUNTER ? "_total" : "";
            metrics.put(rule.name() + unit + total, Set.copyOf(rule.labels()));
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
        FakeCmap cmap = new FakeCmap().with("runtime.members.1.ip", CmapValue.of("r(0) ip(192.0.2.1)"));
        return MetricsComponent.collectors(
                FixedNode.withLossyLink(),
                ProblemCollectorTest.healthOf(FixedNode.withLossyLink()),
                cmap,
                () -> quorum,
                () -> quorum,
                () -> SatelliteCollectorTest.OVERVIEW);
    }
}
