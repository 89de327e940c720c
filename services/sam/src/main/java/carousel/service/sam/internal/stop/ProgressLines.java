package carousel.service.sam.internal.stop;

import carousel.api.internal.diagnosis.Problem;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Turns the cluster's problems into the progress of a waiting command. Thread-safe. */
final class ProgressLines {
    /** An unchanged state is repeated this often. */
    static final long REPEAT_SECONDS = 30;

    private static final Set<String> KINDS = Set.of(KillLog.STOPPING, "singleton_down", "application_starting");

    private final Consumer<String> lines;
    private List<Problem> shown = List.of();
    private long shownSeconds;
    private boolean isClosed;

    ProgressLines(Consumer<String> lines) {
        this.lines = lines;
    }

    /** Prints the problems that are new, or all of them if nothing has been printed for a while. */
    synchronized void show(List<Problem> problems, long waitedSeconds) {
        List<Problem> awaited = problems.stream()
                .filter(problem -> KINDS.contains(problem.kind()))
                .toList();
        boolean isDue = waitedSeconds - shownSeconds >= REPEAT_SECONDS;
        for (Problem problem : awaited) {
            if (!isClosed && (isDue || !shown.contains(problem))) {
                String advice = isDue && problem.kind().equals(KillLog.STOPPING) ? " " + problem.advice() : "";
                lines.accept("Waiting (" + waitedSeconds + " s): " + problem.message() + advice);
                shownSeconds = waitedSeconds;
            }
        }
        shown = awaited;
    }

    synchronized void close() {
        isClosed = true;
    }
}
