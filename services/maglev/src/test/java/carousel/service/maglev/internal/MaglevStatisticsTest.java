package carousel.service.maglev.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapValue;
import carousel.service.maglev.internal.balancer.packet.Packets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MaglevStatisticsTest {
    @Test
    void publishesCountersAsKeys() {
        try (TestBalancer balancer = new TestBalancer()) {
            MaglevStatistics statistics = new MaglevStatistics(balancer.installer, balancer.service);
            assertEquals(Map.of(), read(statistics), "a node that does not balance shows nothing");
            balancer.configure();
            balancer.plane.accept(Packets.tcp("10.9.1.5", 51_000, "192.0.2.10", 80, 2));
            balancer.plane.accept(Packets.tcp("10.9.1.5", 51_000, "192.0.2.11", 80, 2));
            Map<String, CmapValue> values = read(statistics);
            values.keySet().forEach(key -> assertEquals(0, key.indexOf(statistics.prefix()), key));
            assertEquals(CmapValue.unsigned64(1), values.get("stats.maglev.vip.web.packets"));
            assertEquals(CmapValue.unsigned64(1), values.get("stats.maglev.backend.web.10.77.0.11.new_flows"));
            assertEquals(CmapValue.unsigned64(1), values.get("stats.maglev.drop.no_vip"));
            assertEquals(CmapValue.unsigned32(65_537), values.get("stats.maglev.pool.web.table_size"));
            assertEquals(CmapValue.unsigned32(21_845), values.get("stats.maglev.pool.web.min_slots"));
            assertEquals(CmapValue.of("up"), values.get("stats.maglev.backend.web.10.77.0.12.state"));
            assertEquals(CmapValue.unsigned32(1), values.get("stats.maglev.backend.web.10.77.0.12.weight"));
        }
    }

    private static Map<String, CmapValue> read(MaglevStatistics statistics) {
        return statistics.read().toCompletableFuture().join();
    }
}
