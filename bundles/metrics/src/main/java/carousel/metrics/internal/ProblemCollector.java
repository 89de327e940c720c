package carousel.metrics.internal;

import static carousel.metrics.internal.SnapshotBuilders.point;

import carousel.api.internal.NodeNames;
import carousel.api.internal.diagnosis.Problem;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Exports the cluster's list of problems. The labels omit the messages, because a label change restarts an alert. */
final class ProblemCollector {
    private static final Metric PROBLEM = Metric.gauge(
            "carousel_problem", "1 for each current problem of the cluster", "kind", "level", "subject", "node_name");
    private static final Metric PROBLEMS = Metric.gauge(
            "carousel_problems", "Current problems of the cluster, by level: critical, warning or note", "level");

    static final List<Metric> METRICS = List.of(PROBLEM, PROBLEMS);

    private ProblemCollector() {}

    static MetricSnapshots collect(List<Problem> problems, NodeNames names) {
        Set<Labels> series = new HashSet<>();
        for (Problem problem : problems) {
            if (problem.nodeIds().isEmpty()) {
                series.add(labels(problem, ""));
            }
            problem.nodeIds().forEach(id -> series.add(labels(problem, names.name(id))));
        }
        GaugeSnapshot.Builder each = PROBLEM.newGauge();
        series.forEach(labels -> each.dataPoint(point(labels, 1)));
        GaugeSnapshot.Builder counts = PROBLEMS.newGauge();
        for (Problem.Severity severity : Problem.Severity.values()) {
            counts.dataPoint(point(PROBLEMS.labels(severity.label()), (double) problems.stream()
                    .filter(problem -> problem.severity() == severity)
                    .count()));
        }
        return MetricSnapshots.of(each.build(), counts.build());
    }

    private static Labels labels(Problem problem, String nodeName) {
        return PROBLEM.labels(problem.kind(), problem.severity().label(), problem.subject(), nodeName);
    }
}
