package carousel.engine.internal.health;

import static carousel.api.internal.diagnosis.Problem.Severity.CRITICAL;
import static carousel.api.internal.diagnosis.Problem.Severity.WARNING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.diagnosis.Problem.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProblemHistoryTest {
    private final ProblemHistory history = new ProblemHistory();
    private final List<String> changes = new ArrayList<>();
    private long nowNanos = -1;

    /** Takes one sample per second. The message differs each time. */
    private void sample(int seconds, Severity... severities) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            List<Problem> problems = Stream.of(severities)
                    .map(severity -> new Problem(severity, "kind", "db", "Down at " + nowNanos + ".", ""))
                    .toList();
            history.update(problems, nowNanos)
                    .forEach(change -> changes.add(change.state().label() + " "
                            + change.problem().severity().label()));
        }
    }

    @Test
    void reportsAppearanceSeverityAndEndOnce() {
        sample(60, WARNING);
        sample(60, WARNING, CRITICAL);
        assertEquals(1, history.reported().size());
        sample(60, WARNING);
        sample(60);
        assertEquals(List.of("detected warning", "changed critical", "changed warning", "cleared warning"), changes);
        assertEquals(List.of(), history.reported());
    }

    @Test
    void ignoresShortProblemsAndShortGaps() {
        sample(5, CRITICAL);
        assertTrue(history.isSettling());
        sample(1);
        assertFalse(history.isSettling());
        assertEquals(List.of(), changes);
        sample(6, CRITICAL);
        sample(5);
        sample(60, CRITICAL);
        assertEquals(List.of("detected critical"), changes);
    }

    @Test
    void reportsAProblemWhoseSeverityAlternates() {
        for (int i = 0; i < 100; i++) {
            sample(2, CRITICAL);
            sample(2, WARNING);
        }
        assertEquals(List.of("detected warning"), changes);
    }

    @Test
    void flappingProblemStaysOpenUntilItHasCalmedDown() {
        for (int i = 0; i < 200; i++) {
            sample(15, WARNING);
            sample(15);
        }
        assertEquals(5, changes.size(), changes::toString);
        assertEquals("detected warning", changes.get(4));
        sample(1000);
        assertEquals("cleared warning", changes.get(5));
        changes.clear();
        sample(6, WARNING);
        sample(6);
        assertEquals(List.of("detected warning", "cleared warning"), changes);
    }
}
