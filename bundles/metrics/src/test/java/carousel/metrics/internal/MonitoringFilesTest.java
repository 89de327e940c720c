package carousel.metrics.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.VotequorumInfo;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Alarms and dashboard ask for metrics that there are. */
class MonitoringFilesTest {
    private static final Pattern METRIC = Pattern.compile("\\b(corosync|carousel)_[a-z0-9_]+");

    @ParameterizedTest
    @ValueSource(strings = {"alerts.yml", "dashboard.json"})
    void usesOnlyExportedMetrics(String file) throws IOException {
        Set<String> used = METRIC.matcher(Files.readString(Path.of("../../docs/monitoring", file)))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
        assertFalse(used.isEmpty());
        used.removeAll(served());
        assertEquals(Set.of(), used);
    }

    private static Set<String> served() {
        Set<String> names = new TreeSet<>();
        for (MetricRule rule : MetricTable.ALL) {
            String unit = rule.unit() == null ? "" : "_" + rule.unit();
            names.add(rule.name() + unit + (rule.kind() == MetricRule.Kind.COUNTER ? "_total" : ""));
        }
        FixedQuorum quorum = new FixedQuorum(new VotequorumInfo(
                new NodeVotes(1, NodeVotes.State.MEMBER, 1, 1, NodeVotes.DeviceFlags.NONE), 1, 1, 1, Set.of(), 0, ""));
        for (MetricSnapshot snapshot : new QuorumCollector(() -> quorum, () -> quorum).collect()) {
            names.add(snapshot.getMetadata().getName());
        }
        return names;
    }
}
