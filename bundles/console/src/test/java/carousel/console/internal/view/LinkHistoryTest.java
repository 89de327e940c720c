package carousel.console.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.knet.LinkStatistics;
import carousel.api.knet.LinkStatus;
import carousel.api.knet.TrafficStatistics;
import java.time.InstantSource;
import java.util.List;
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

    private static LinkStatus link(boolean isConnected) {
        TrafficStatistics none = TrafficStatistics.NONE;
        LinkStatistics statistics = new LinkStatistics(none, none, none, none, 0, 0, 0, 0, 0, 0, List.of(), List.of());
        return new LinkStatus(
                2, "node2", 0, "udp", "", "", true, isConnected, false, isConnected, 1, 0, 0, 0, 0, statistics, "");
    }

    @Test
    void linkOfAStoppedNodeIsNoTrouble() {
        Timeline timeline = new Timeline(InstantSource.system());
        for (boolean hasStopped : List.of(true, false)) {
            history.sample(link(true), timeline, nodeId -> hasStopped);
            history.sample(link(false), timeline, nodeId -> hasStopped);
        }
        assertEquals(
                List.of(
                        "false Link 0 to node2 is down, because that node has stopped",
                        "false Link 0 to node2 is up",
                        "true Link 0 to node2 is down"),
                timeline.events().stream()
                        .map(event -> event.trouble() + " " + event.text())
                        .toList());
    }

    @Test
    void reportsLossOnlyWithinTheWindow() {
        history.lossPercent(0, 0);
        assertEquals(25, history.lossPercent(41, 30));
        IntStream.range(1, LinkHistory.SAMPLES).forEach(i -> history.lossPercent(41 + i, 30 + i));
        assertEquals(0, history.lossPercent(141, 130));
    }
}
