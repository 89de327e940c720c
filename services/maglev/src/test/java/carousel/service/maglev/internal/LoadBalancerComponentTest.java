package carousel.service.maglev.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maglev.LoadBalancer;
import carousel.service.maglev.internal.balancer.packet.Packets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoadBalancerComponentTest {
    private static final int ACK = 0x10;

    private final TestBalancer balancer = new TestBalancer();
    private final LoadBalancer api = new LoadBalancerComponent(balancer.installer, balancer.service);

    @AfterEach
    void close() {
        balancer.close();
    }

    private void apply(CompletableFuture<Void> change) throws Exception {
        balancer.node.loop.advanceMillis(500);
        change.get(1, TimeUnit.MINUTES);
    }

    @Test
    void reportsNothingUntilConfiguredAndThenCountsPackets() throws Exception {
        assertEquals(BalancerStatus.NONE, api.status().get());
        balancer.configure();
        balancer.plane.accept(Packets.tcp("10.9.1.5", 51_000, "192.0.2.10", 80, ACK));
        assertEquals(
                List.of(new BalancerStatus.Service("web", "192.0.2.10", "tcp", 80, "web", true, 1)),
                api.status().get().services());
    }

    @Test
    void reportsAnExclusionBeforeTheBalancerHasStarted() throws Exception {
        try (TestBalancer starting = new TestBalancer(Map.of(
                "maglev.floating.db.addr", "192.0.2.9",
                "maglev.floating.db.priority.1", "0",
                "maglev.floating.www.addr", "192.0.2.8"))) {
            assertEquals(
                    List.of(new BalancerStatus.Floating(
                            "db", List.of("192.0.2.9"), 0, BalancerStatus.Role.EXCLUDED, List.of())),
                    new LoadBalancerComponent(starting.installer, starting.service)
                            .status()
                            .get()
                            .floating());
        }
    }

    @Test
    void reportsChangedBackends() throws Exception {
        balancer.configure();
        apply(api.drain("web/10.77.0.11"));
        apply(api.disable("10.77.0.12"));
        apply(api.setWeight("10.77.0.13", 7));
        assertEquals(
                List.of("DRAINING DRAINING 1 0.0", "DOWN DISABLED 1 0.0", "UP UP 7 1.0"),
                api.status().get().backends().stream()
                        .map(one -> one.state() + " " + one.configuredState() + " " + one.weight() + " " + one.share())
                        .toList());
    }

    @Test
    void rejectsUnknownBackendAndInvalidWeight() {
        balancer.configure();
        for (CompletableFuture<Void> change :
                List.of(api.enable("none"), api.setWeight("10.77.0.11", LoadBalancer.MAX_WEIGHT + 1))) {
            assertTrue(
                    assertThrows(ExecutionException.class, () -> apply(change)).getCause()
                            instanceof IllegalArgumentException);
        }
    }
}
