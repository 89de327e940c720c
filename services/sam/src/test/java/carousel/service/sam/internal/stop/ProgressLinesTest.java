package carousel.service.sam.internal.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.diagnosis.Problem;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressLinesTest {
    private static Problem problem(String kind, String message) {
        return new Problem(Problem.Severity.WARNING, kind, "db", List.of(1), message, "Wait.");
    }

    @Test
    void printsEachStopAtOnceAndRepeatsItUntilClosed() {
        List<String> lines = new ArrayList<>();
        ProgressLines progress = new ProgressLines(lines::add);
        List<Problem> problems = List.of(problem(KillLog.STOPPING, "db is stopping."), problem("link_down", "No."));
        for (long seconds = 5; seconds <= 40; seconds += 5) {
            progress.show(problems, seconds);
        }
        progress.close();
        progress.show(problems, 100);
        assertEquals(List.of("Waiting (5 s): db is stopping.", "Waiting (35 s): db is stopping. Wait."), lines);
    }
}
