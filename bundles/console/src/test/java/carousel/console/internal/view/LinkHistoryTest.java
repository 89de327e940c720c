package carousel.console.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LinkHistoryTest {
    private final LinkHistory history = new LinkHistory();

    @Test
    void ignoresHeartbeatInFlightAndClearedCounters() {
        assertEquals(0, history.lossPercent(0, 0));
        assertEquals(0, history.lossPercent(40, 39));
        assertEquals(0, history.lossPercent(4, 2));
    }

    @Test
    void reportsLossOnlyWithinTheWindow() {
        history.lossPercent(0, 0);
        assertEquals(25, history.lossPercent(41, 30));
        IntStream.range(1, LinkHistory.SAMPLES).forEach(i -> history.lossPercent(41 + i, 30 + i));
        assertEquals(0, history.lossPercent(141, 130));
    }
}
