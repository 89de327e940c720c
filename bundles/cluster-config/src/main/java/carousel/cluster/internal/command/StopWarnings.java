package carousel.cluster.internal.command;

import carousel.api.internal.ApplicationStops;
import carousel.api.internal.diagnosis.Problem;
import java.util.List;
import java.util.Map;

/** The kills that a command has caused, and the stops whose outcome it does not know. */
record StopWarnings(List<Problem> problems) {
    List<String> lines() {
        return problems.stream().map(ApplicationStops.Watch::warning).toList();
    }

    /** Returns the text followed by a line for each warning. */
    String appendTo(String text) {
        return problems.isEmpty() ? text : text + "\n" + String.join("\n", lines());
    }

    /** Returns the member to merge into a command's JSON. */
    Object json() {
        record Warning(String kind, String subject, List<Long> nodes, String message, String advice) {}
        return Map.of(
                "warnings",
                problems.stream()
                        .map(problem -> new Warning(
                                problem.kind(),
                                problem.subject(),
                                problem.nodeIds().stream()
                                        .map(Integer::toUnsignedLong)
                                        .toList(),
                                problem.message(),
                                problem.advice()))
                        .toList());
    }
}
