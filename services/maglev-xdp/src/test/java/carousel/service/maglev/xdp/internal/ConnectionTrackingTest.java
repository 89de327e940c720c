package carousel.service.maglev.xdp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which backend a flow uses while tables and backends change. */
class ConnectionTrackingTest {
    private static final String FIRST = "10.77.0.11";
    private static final String SECOND = "10.77.0.12";

    private final States states = States.usual()
            .backend("all", FIRST, Encapsulation.GRE, State.UP)
            .backend("all", SECOND, Encapsulation.GRE, State.UP)
            .slots("all", 251, FIRST);
    private Kernel kernel;

    @BeforeEach
    void load() throws IOException {
        kernel = Kernel.with(states.build());
    }

    private static ByteBuffer tcp(int port, int flags) {
        return Packets.tcp("10.9.1.5", port, States.WEB, 80, flags);
    }

    private long counter(String name) throws IOException {
        return Counters.of(kernel.state).getOrDefault(name, -1L);
    }

    @Test
    void keepsBackendWhenTableChanges() throws IOException {
        assertEquals(11, kernel.backend(tcp(1000, Packets.SYN)));
        kernel.install(states.slots("all", 251, SECOND).build());
        assertEquals(11, kernel.backend(tcp(1000, Packets.SYN)), "a SYN that comes again");
        assertEquals(11, kernel.backend(tcp(1000, Packets.ACK)));
        assertEquals(12, kernel.backend(tcp(1001, Packets.SYN)), "a new flow");
    }

    @Test
    void tracksFlowWhilePacketsArrive() throws IOException {
        kernel.backend(tcp(1000, Packets.ACK));
        kernel.install(states.slots("all", 251, SECOND).build());
        for (int i = 0; i < 3; i++) {
            kernel.age(Duration.ofMinutes(10));
            assertEquals(11, kernel.backend(tcp(1000, Packets.ACK)));
        }
        kernel.age(Duration.ofMinutes(16));
        assertEquals(12, kernel.backend(tcp(1000, Packets.ACK)));
    }

    @Test
    void reselectsBackendWhenPortIsReused() throws IOException {
        kernel.backend(tcp(1000, Packets.SYN));
        kernel.backend(tcp(1000, Packets.ACK));
        kernel.install(states.slots("all", 251, SECOND).build());
        assertEquals(12, kernel.backend(tcp(1000, Packets.SYN)));
        assertEquals(12, kernel.backend(tcp(1000, Packets.ACK)));
    }

    @Test
    void keepsFlowsOnDrainingBackend() throws IOException {
        kernel.backend(tcp(1000, Packets.SYN));
        kernel.backend(tcp(1000, Packets.ACK));
        kernel.backend(tcp(1001, Packets.SYN));
        kernel.install(states.backend("all", FIRST, Encapsulation.GRE, State.DRAINING)
                .slots("all", 251, SECOND)
                .build());
        assertEquals(11, kernel.backend(tcp(1000, Packets.ACK)));
        assertEquals(12, kernel.backend(tcp(1001, Packets.SYN)), "one that has only begun");
    }

    @Test
    void movesTheFlowsOfABackendThatIsDown() throws IOException {
        kernel.backend(tcp(1000, Packets.ACK));
        kernel.install(states.backend("all", FIRST, Encapsulation.GRE, State.DOWN)
                .slots("all", 251, SECOND)
                .build());
        assertEquals(12, kernel.backend(tcp(1000, Packets.ACK)));
        kernel.install(states.backend("all", FIRST, Encapsulation.GRE, State.UP)
                .slots("all", 251, FIRST)
                .build());
        assertEquals(12, kernel.backend(tcp(1000, Packets.ACK)), "and they stay there");
    }

    @Test
    void forgetsFlowsOfRemovedBackend() throws IOException {
        kernel.backend(tcp(1000, Packets.ACK));
        kernel.install(states.without("all", FIRST).slots("all", 251, SECOND).build());
        kernel.install(states.backend("all", "10.77.0.13", Encapsulation.GRE, State.UP)
                .slots("all", 251, SECOND)
                .build());
        assertEquals(12, kernel.backend(tcp(1000, Packets.ACK)), "not the newcomer");
    }

    @Test
    void movesFlowsWhenServiceChangesPool() throws IOException {
        kernel.backend(tcp(1000, Packets.ACK));
        kernel.install(states.address("web", States.WEB, 6, 80, "others", FlowKey.FIVE_TUPLE)
                .backend("others", SECOND, Encapsulation.GRE, State.UP)
                .slots("others", 251, SECOND)
                .build());
        assertEquals(12, kernel.backend(tcp(1000, Packets.ACK)));
    }

    @Test
    void doesNotTrackResets() throws IOException {
        kernel.backend(tcp(1000, Packets.RST));
        kernel.install(states.slots("all", 251, SECOND).build());
        assertEquals(12, kernel.backend(tcp(1000, Packets.ACK)));
    }

    @Test
    void limitsRateOfTrackedFlows() throws IOException {
        states.newFlowsPerSecond = 0;
        kernel.install(states.build());
        kernel.backend(tcp(1000, Packets.ACK));
        assertEquals(1, counter("vip.web.flood_bypass"));
        kernel.install(states.slots("all", 251, SECOND).build());
        assertEquals(12, kernel.backend(tcp(1000, Packets.ACK)));
    }

    @Test
    void evictsOnlyHalfOpenConnections() throws IOException {
        for (int port = 0; port < 100; port++) {
            kernel.backend(tcp(port, Packets.ACK));
        }
        for (int port = 10_000; port < 14_000; port++) {
            kernel.backend(tcp(port, Packets.SYN));
        }
        kernel.install(states.slots("all", 251, SECOND).build());
        for (int port = 0; port < 100; port++) {
            assertEquals(11, kernel.backend(tcp(port, Packets.ACK)), "port " + port);
        }
    }

    @Test
    void keepsHalfOpenConnectionsWhileBucketHasSpace() throws IOException {
        for (int port = 0; port < 200; port++) {
            kernel.backend(tcp(port, Packets.SYN));
        }
        kernel.install(states.slots("all", 251, SECOND).build());
        for (int port = 0; port < 200; port++) {
            assertEquals(11, kernel.backend(tcp(port, Packets.SYN)), "port " + port);
        }
    }

    @Test
    void usesLookupTableWhenBucketIsFull() throws IOException {
        for (int port = 0; port < 4000; port++) {
            assertEquals(11, kernel.backend(tcp(port, Packets.ACK)));
        }
        long full = counter("vip.web.conn_full");
        assertTrue(full >= 4000 - states.connections, full + " did not fit");
        assertEquals(4000, full + counter("vip.web.new_flows"));
    }

    @Test
    void countsForwardedPackets() throws IOException {
        kernel.backend(tcp(1000, Packets.SYN));
        kernel.backend(tcp(1000, Packets.ACK));
        kernel.backend(tcp(1001, Packets.SYN));
        Map<String, Long> counters = Counters.of(kernel.state);
        assertEquals(3, counters.get("vip.web.packets"));
        assertEquals(120, counters.get("vip.web.bytes"));
        assertEquals(2, counters.get("vip.web.new_flows"));
        assertEquals(1, counters.get("vip.web.conn_hit"));
        assertEquals(2, counters.get("vip.web.conn_miss"));
        assertEquals(3, counters.get("backend.all." + FIRST + ".packets"));
        assertEquals(0, counters.get("backend.all." + SECOND + ".packets"));
        assertEquals(3, counters.get("io.tx_packets"));
    }
}
