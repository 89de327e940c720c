package carousel.console.internal.incident;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.node.RingDatagram;
import carousel.api.node.RingDatagram.Kind;
import carousel.console.internal.incident.RingChange.Row;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class RingChangeTest {
    private static RingDatagram join(long micros, boolean sent, int peer) {
        return new RingDatagram(micros, sent, peer, Kind.JOIN, "join");
    }

    @Test
    void mergesRecordsOfOneDatagramIntoOneRow() {
        List<RingChange> changes = RingChange.find(
                Map.of(
                        1,
                                List.of(
                                        new RingDatagram(5, true, 3, Kind.TOKEN, "token"),
                                        join(10, true, 0),
                                        join(50, true, 0)),
                        2, List.of(join(11, false, 1), join(51, false, 1), join(9_000_000, false, 3))),
                Map.of());

        assertEquals(
                List.of(
                        new RingChange(9_000_000, List.of(new Row(9_000_000, 3, Kind.JOIN, "join", 0, Set.of(2), 1))),
                        new RingChange(
                                10,
                                List.of(
                                        new Row(5, 1, Kind.TOKEN, "token", 3, Set.of(), 1),
                                        new Row(10, 1, Kind.JOIN, "join", 0, Set.of(2), 2)))),
                changes);
    }

    @Test
    void longNodeNamesDoNotOverlapInTheChart() {
        RingChange change = new RingChange(1, List.of(new Row(1, 1, Kind.JOIN, "join", 0, Set.of(2, 3), 1)));
        String name = "ip-10-0-12-31.eu-central-1.compute.internal";
        String chart = SequenceChart.draw(change, Map.of(1, name, 2, name, 3, name));
        Matcher label =
                Pattern.compile("<rect x='(-?\\d+)' y='60' width='(\\d+)'").matcher(chart);
        int right = 0;
        for (int node = 1; node <= 3; node++) {
            assertTrue(label.find() && Integer.parseInt(label.group(1)) > right, chart);
            right = Integer.parseInt(label.group(1)) + Integer.parseInt(label.group(2));
        }
        assertTrue(right < Integer.parseInt(chart.replaceFirst("(?s).*?viewBox='0 0 (\\d+).*", "$1")), chart);
    }

    @Test
    void escapesNodeNamesInTheChart() {
        RingChange change =
                RingChange.find(Map.of(1, List.of(join(1, true, 0))), Map.of()).get(0);
        assertTrue(SequenceChart.draw(change, Map.of(1, "<b>&\0%s")).contains(">&lt;b&gt;&amp;?%s</text>"));
    }
}
