package carousel.service.maglev.internal.balancer.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.service.maglev.internal.balancer.packet.counter.CounterRegistry;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RemovedStateTest {
    @Test
    void countersEndWithTheirAddressOrBackend() {
        CounterRegistry registry = new CounterRegistry();
        registry.serviceTraffic("web").add(1);
        registry.serviceTraffic("removed").add(1);
        registry.targetTraffic("all", "10.77.0.11").add(1);
        registry.targetTraffic("all", "removed").add(1);
        registry.retainOnly(States.usual(Encapsulation.GRE).build());
        Map<String, Long> counters = new HashMap<>();
        registry.report(counters);
        assertEquals(1, counters.get("vip.web.packets"));
        assertTrue(counters.containsKey("backend.all.10.77.0.11.packets"));
        assertFalse(counters.toString().contains("removed"), counters.toString());
    }
}
