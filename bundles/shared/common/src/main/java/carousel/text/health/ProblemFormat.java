package carousel.text.health;

import carousel.api.internal.diagnosis.Problem;
import carousel.text.Printable;
import java.util.ArrayList;
import java.util.List;

/** Formats problems as text. */
public final class ProblemFormat {
    private ProblemFormat() {}

    /** Returns the faults, or a line that says that there are none, followed by the notes. */
    public static String text(List<Problem> problems) {
        List<Problem> faults = problems.stream().filter(Problem::isFault).toList();
        List<Problem> notes = problems.stream().filter(one -> !one.isFault()).toList();
        return (faults.isEmpty() ? "No faults found." : section("Faults", faults))
                + (notes.isEmpty() ? "" : "\n\n" + section("Notes", notes));
    }

    /** Lists problems, and prints the advice once after each run of problems that share it. */
    private static String section(String title, List<Problem> problems) {
        List<String> lines = new ArrayList<>(List.of(title + ":"));
        for (int i = 0; i < problems.size(); i++) {
            Problem problem = problems.get(i);
            String mark = problem.severity() == Problem.Severity.CRITICAL ? "CRITICAL: " : "";
            lines.add("- " + mark + Printable.of(problem.message()));
            boolean isShared =
                    i + 1 < problems.size() && problems.get(i + 1).advice().equals(problem.advice());
            if (!isShared && !problem.advice().isEmpty()) {
                lines.add("  " + Printable.of(problem.advice()));
            }
        }
        return String.join("\n", lines);
    }
}
