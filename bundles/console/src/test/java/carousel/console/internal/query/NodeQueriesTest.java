package carousel.console.internal.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapValue;
import carousel.api.internal.log.RecentLog;
import carousel.console.internal.incident.SecretFilter;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeQueriesTest {
    @Test
    void keepsTheNewestLogLinesAndMasksSecrets() {
        List<RecentLog.Line> lines = IntStream.range(0, 100)
                .mapToObj(i -> new RecentLog.Line(i, i, "info", "SAM", "hunter22".repeat(1000)))
                .toList();
        List<NodeQueries.LogLine> shown =
                List.copyOf(NodeQueries.newestLines(lines, SecretFilter.of(Map.of("shop.password", "hunter22"))));
        assertEquals(8, shown.size());
        assertEquals(new NodeQueries.LogLine(99, "info", "SAM", "*".repeat(8000)), shown.get(7));
    }

    @Test
    void addsUpTheConnectionsOfAProcess() {
        assertEquals(
                List.of(new Client("pacemakerd", 70, List.of("cpg", "service 40"), 7, 9)),
                Client.listOf(Map.of(
                        "stats.ipcs.global.active", CmapValue.unsigned64(2),
                        "stats.ipcs.service2.70.0x1.procname", CmapValue.of("pacemakerd"),
                        "stats.ipcs.service2.70.0x1.requests", CmapValue.unsigned64(3),
                        "stats.ipcs.service2.70.0x1.queued", CmapValue.unsigned32(9),
                        "stats.ipcs.service40.70.0xa.procname", CmapValue.of("pacemakerd"),
                        "stats.ipcs.service40.70.0xa.requests", CmapValue.unsigned64(4))));
    }
}
