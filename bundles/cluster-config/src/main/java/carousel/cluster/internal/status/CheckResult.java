package carousel.cluster.internal.status;

import carousel.api.internal.NodeSnapshot;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import carousel.text.Printable;
import carousel.text.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The result of {@code cluster status --check}, in the format of a Nagios plugin.
 *
 * @param summary the first line, without the level and the performance data
 * @param details the further lines
 * @param status the members that precede those of the check in JSON
 */
record CheckResult(Level level, String summary, String performance, List<String> details, Object status) {
    enum Level {
        OK(0),
        WARNING(1),
        CRITICAL(2),
        UNKNOWN(3);

        private final int exitStatus;

        Level(int exitStatus) {
            this.exitStatus = exitStatus;
        }

        int exitStatus() {
            return exitStatus;
        }
    }

    static CheckResult unknown(String reason) {
        return new CheckResult(Level.UNKNOWN, reason.replace('\n', ' '), "", List.of(), Map.of());
    }

    static CheckResult of(Overview overview) {
        if (!overview.services().areKnown()) {
            return new CheckResult(
                    Level.CRITICAL, NodeSnapshot.Services.UNRESPONSIVE.message(), "", List.of(), Map.of());
        }
        List<Problem> faults =
                overview.problems().stream().filter(Problem::isFault).toList();
        long critical = faults.stream()
                .filter(fault -> fault.severity() == Severity.CRITICAL)
                .count();
        long members =
                overview.nodes().stream().filter(Overview.NodeRow::isInRing).count();
        String summary = faults.isEmpty()
                ? members + " of " + overview.nodes().size() + " nodes in the ring, no faults" + unchecked(overview)
                : faults.get(0).message() + (faults.size() == 1 ? "" : " (and " + (faults.size() - 1) + " more)");
        return new CheckResult(
                critical > 0 ? Level.CRITICAL : faults.isEmpty() ? Level.OK : Level.WARNING,
                summary,
                "nodes=" + members + ";;;0;" + overview.nodes().size() + " critical=" + critical + " warning="
                        + (faults.size() - critical),
                faults.stream()
                        .map(fault -> fault.severity() + ": " + (fault.message() + " " + fault.advice()).strip())
                        .toList(),
                StatusJson.of(overview));
    }

    /** Names the applications without a health check, for which the absence of a fault means little. */
    private static String unchecked(Overview overview) {
        List<String> names = overview.problems().stream()
                .filter(problem -> problem.kind().equals("health_unknown"))
                .flatMap(problem -> Stream.of(problem.subject().split(", ")))
                .distinct()
                .sorted()
                .toList();
        return names.isEmpty() ? "" : "; no health check for " + String.join(", ", names);
    }

    String text() {
        List<String> lines = new ArrayList<>();
        lines.add("CAROUSEL " + level + " - " + plain(summary) + (performance.isEmpty() ? "" : " | " + performance));
        details.forEach(line -> lines.add(plain(line)));
        return String.join("\n", lines);
    }

    /** Removes the bars, because Nagios takes everything after one for performance data. */
    private static String plain(String text) {
        return Printable.of(text).replace('|', '/');
    }

    String json() {
        record Check(String check, String summary) {}
        return Json.text(Json.merge(status, new Check(level.name(), summary)));
    }
}
