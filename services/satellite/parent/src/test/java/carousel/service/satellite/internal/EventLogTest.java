package carousel.service.satellite.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.ManualLoop;
import carousel.service.satellite.internal.EventLog.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class EventLogTest {
    private final ManualLoop loop = new ManualLoop();
    private final List<String> lines = new ArrayList<>();
    private final List<String> debugLines = new ArrayList<>();
    private final EventLog events = new EventLog(
            loop::nanoTime, (level, line) -> (level == Level.DEBUG ? debugLines : lines).add(level + " " + line));

    private void disconnect(int count) {
        for (int i = 1; i <= count; i++) {
            events.log(Kind.DISCONNECTED, "lost " + i);
        }
    }

    private List<String> linesUntilTheNextPeriod() {
        loop.advanceMillis(1000L * EventLog.PERIOD_SECONDS);
        events.poll();
        List<String> logged = List.copyOf(lines);
        lines.clear();
        return logged;
    }

    @Test
    void massEventHasTenLinesAndThenOneSummaryPerPeriod() {
        disconnect(5000);
        List<String> first = linesUntilTheNextPeriod();
        assertEquals(11, first.size());
        assertEquals("WARN 4990 more satellites disconnected. The last: lost 5000", first.get(10));
        assertEquals(4990, debugLines.size());
        disconnect(300);
        assertEquals(List.of("WARN 300 more satellites disconnected. The last: lost 300"), linesUntilTheNextPeriod());
    }

    @Test
    void singleEventsAreLoggedImmediatelyAfterAMassEventHasEnded() {
        disconnect(5000);
        linesUntilTheNextPeriod();
        assertEquals(List.of(), linesUntilTheNextPeriod());
        disconnect(2);
        assertEquals(List.of("WARN lost 1", "WARN lost 2"), lines);
    }

    @Test
    void massEventHidesNoEventOfAnotherKind() {
        disconnect(5000);
        lines.clear();
        events.log(Kind.AUTHENTICATION_FAILED, "wrong key");
        assertEquals(List.of("WARN wrong key"), lines);
    }

    @Test
    void stopLogsThePendingSummary() {
        disconnect(12);
        lines.clear();
        events.close();
        assertEquals(List.of("WARN 2 more satellites disconnected. The last: lost 12"), lines);
    }
}
