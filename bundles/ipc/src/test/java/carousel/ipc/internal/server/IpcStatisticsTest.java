package carousel.ipc.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.internal.CmapRange;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.NavigableMap;
import org.junit.jupiter.api.Test;

class IpcStatisticsTest {
    private static IpcStatistics withClients(int count) {
        IpcStatistics statistics = new IpcStatistics();
        for (int i = 0; i < count; i++) {
            statistics.add(new ConnectionStatistics("stats.ipcs.service" + i % 3 + "." + i + ".0x1.", "client"));
        }
        return statistics;
    }

    @Test
    void rangeSelectsTheSameKeysAsFromAllCounters() {
        IpcStatistics statistics = withClients(12);
        NavigableMap<String, CmapValue> all = statistics.read(CmapRange.all(""));
        assertEquals(2 + 12 * 13, all.size());
        for (String key : all.keySet()) {
            for (int length = 0; length <= key.length(); length += 3) {
                for (CmapRange range : List.of(
                        new CmapRange(key.substring(0, length), key, 20),
                        CmapRange.all(key.substring(0, length)),
                        CmapRange.first(key, 1))) {
                    assertEquals(range.copyFrom(all), statistics.read(range), range::toString);
                }
            }
        }
    }

    @Test
    void costOfAKeyOrPageDoesNotGrowWithTheClients() {
        long usual = allocatedBytes(withClients(100));
        long large = allocatedBytes(withClients(2000));
        assertTrue(large < 2 * usual, () -> usual + " and " + large + " bytes");
    }

    private static long allocatedBytes(IpcStatistics statistics) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        statistics.read(CmapRange.all("stats.ipcs.service0.0.")); // loads the classes
        long before = threads.getCurrentThreadAllocatedBytes();
        statistics.read(CmapRange.first("stats.ipcs.global.active", 1));
        statistics.read(CmapRange.first("stats.ipcs.service1.10.0x1.requests", 1));
        statistics.read(CmapRange.first("stats.ipcs.service1.10.0x1.missing", 1));
        statistics.read(new CmapRange("", "stats.ipcs.service1.10.0x1.requests", 32));
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
