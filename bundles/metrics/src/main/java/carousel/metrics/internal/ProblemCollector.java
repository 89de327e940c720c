package carousel.metrics.internal;

import static carousel.metrics.internal.SnapshotBuilders.gauge;
import static carousel.metrics.internal.SnapshotBuilders.point;

import carousel.api.diagnosis.ClusterHealth;
import carousel.api.diagnosis.HealthReport;
import carousel.api.diagnosis.Problem;
import carousel.api.node.NodeNames;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Exports the cluster's list of problems. The labels omit the messages, because a label change restarts an alert. */
final class ProblemCollector implements MultiCollector {
    private static final Problem UNKNOWN = new Problem(Problem.Severity.WARNING, "node_unresponsive", "", "", "");

    private final ClusterHealth health;

    ProblemCollector(ClusterHealth health) {
        this.health = health;
    }

    @Override
    public MetricSnapshots collect() {
        HealthReport report = MonitoringQueries.await(health.report(), "problems");
        List<Problem> problems = report == null ? List.of(UNKNOWN) : report.problems();
        NodeNames names = report == null ? NodeNames.NONE : report.names();
        Set<Labels> series = new HashSet<>();
        for (Problem problem : problems) {
            if (problem.nodeIds().isEmpty()) {
                series.add(labels(problem, ""));
            }
            problem.nodeIds().forEach(id -> series.add(labels(problem, names.name(id))));
        }
        GaugeSnapshot.Builder each = gauge("carousel_problem", "1 for each current problem of the cluster");
        series.forEach(labels -> each.dataPoint(point(labels, 1)));
        GaugeSnapshot.Builder counts = gauge("carousel_problems", "Current problems of the cluster, by severity");
        for (Problem.Severity severity : Problem.Severity.values()) {
            counts.dataPoint(point(Labels.of("level", severity.label()), (double) problems.stream()
                    .filter(problem -> problem.severity() == severity)
                    .count()));
        }
        return MetricSnapshots.of(each.build(), counts.build());
    }

    private static Labels labels(Problem problem, String nodeName) {
        return Labels.of(
                "kind",
                problem.kind(),
                "level",
                problem.severity().label(),
                "subject",
                problem.subject(),
                "node_name",
                nodeName);
    }
}
