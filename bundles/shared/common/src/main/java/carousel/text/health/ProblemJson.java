package carousel.text.health;

import carousel.api.internal.diagnosis.Problem;
import java.util.List;

/** A problem in JSON, where node ids are unsigned. */
public record ProblemJson(
        Problem.Severity severity, String kind, String subject, List<Long> nodeIds, String message, String advice) {
    public static List<ProblemJson> of(List<Problem> problems) {
        return problems.stream()
                .map(problem -> new ProblemJson(
                        problem.severity(),
                        problem.kind(),
                        problem.subject(),
                        problem.nodeIds().stream().map(Integer::toUnsignedLong).toList(),
                        problem.message(),
                        problem.advice()))
                .toList();
    }
}
