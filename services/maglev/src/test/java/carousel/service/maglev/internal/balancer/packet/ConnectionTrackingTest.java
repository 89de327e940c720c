package carousel.service.maglev.internal.balancer.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Affinity;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.LookupTable;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.maglev.VirtualAddress.Echo;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.plane.MemoryPlane;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests tracked flows while backends and tables change. */
class ConnectionTrackingTest {
    private static final int CLIENTS = 200;

    private long seconds = 1000;
    private final MemoryPlane plane = new MemoryPlane(() -> seconds * 1_000_000_000);
    private final States states = States.usual(Encapsulation.GRE);

    @BeforeEach
    void start() throws IOException {
        states.connections = 1 << 14;
        plane.install(states.build());
    }

    private String backend(ByteBuffer packet) {
        MemoryPlane.Result result = plane.accept(packet);
        assertNull(result.dropped());
        return "10.77.0." + result.packets().get(0).get(19);
    }

    private static ByteBuffer web(int client, int flags) {
        return Packets.tcp("10.9.1.5", 10_000 + client, States.VIP, 80, flags);
    }

    private Map<Integer, String> all(int flags) {
        Map<Integer, String> backends = new HashMap<>();
        for (int client = 0; client < CLIENTS; client++) {
            backends.put(client, backend(web(client, flags)));
        }
        return backends;
    }

    private long count(String name) {
        return plane.counters().getOrDefault(name, 0L);
    }

    @Test
    void knownFlowsStayWhenTheTableChanges() throws IOException {
        Map<Integer, String> before = all(Packets.SYN);
        states.state("10.77.0.14", Backend.State.UP).state("10.77.0.15", Backend.State.UP);
        plane.install(states.build());
        assertEquals(before, all(Packets.ACK));
        assertNotEquals(before, all(Packets.SYN), "a SYN on an open flow begins another one");
    }

    @Test
    void drainingBackendKeepsItsFlowsAndGetsNoOthers() throws IOException {
        Map<Integer, String> before = all(Packets.SYN);
        assertEquals(before, all(Packets.ACK));
        plane.install(states.state("10.77.0.12", Backend.State.DRAINING).build());
        assertEquals(before, all(Packets.ACK));
        Map<Integer, String> renewed = all(Packets.SYN);
        assertTrue(before.containsValue("10.77.0.12") && !renewed.containsValue("10.77.0.12"));
    }

    @Test
    void movesOnlyFlowsOfDeadBackend() throws IOException {
        Map<Integer, String> before = all(Packets.SYN);
        plane.install(states.state("10.77.0.12", Backend.State.DOWN).build());
        Map<Integer, String> after = all(Packets.ACK);
        before.forEach((client, backend) -> {
            boolean died = backend.equals("10.77.0.12");
            assertEquals(died, !backend.equals(after.get(client)));
        });
        plane.install(states.state("10.77.0.12", Backend.State.UP).build());
        assertEquals(after, all(Packets.ACK), "they do not move back");
    }

    /** The id of a removed backend is eventually reused. */
    @Test
    void removedBackendIsForgotten() throws IOException {
        Map<Integer, String> before = all(Packets.SYN);
        states.backends.removeIf(backend -> backend.name().equals("10.77.0.12"));
        plane.install(states.build());
        plane.install(states.state("10.77.0.99", Backend.State.UP).build());
        LookupTable toFirst = new LookupTable(new int[251]);
        plane.install(states.build(toFirst));
        Map<Integer, String> after = all(Packets.ACK);
        before.forEach((client, backend) ->
                assertEquals(backend.equals("10.77.0.12") ? "10.77.0.11" : backend, after.get(client)));
    }

    @Test
    void retransmittedSynKeepsBackend() throws IOException {
        Map<Integer, String> before = all(Packets.SYN);
        int[] slots = new int[65537];
        Arrays.fill(slots, 2);
        plane.install(states.build(new LookupTable(slots)));
        assertEquals(before, all(Packets.SYN));
    }

    /** After a table change, only a flow that is still tracked keeps its backend. */
    @ParameterizedTest
    @CsvSource({"SYN, 60", "ACK, 900", "FIN, 10", "UDP, 60"})
    void expiresIdleFlows(String kind, int lifetimeSeconds) throws IOException {
        ByteBuffer packet = switch (kind) {
            case "SYN" -> web(1, Packets.SYN);
            case "ACK" -> web(1, Packets.ACK);
            case "FIN" -> web(1, Packets.ACK | Packets.FIN);
            default -> Packets.udp("10.9.1.5", 1, States.VIP, 53, 10);
        };
        int[] slots = new int[251];
        plane.install(states.build(new LookupTable(slots)));
        assertEquals("10.77.0.11", backend(packet));
        Arrays.fill(slots, 1);
        plane.install(states.build(new LookupTable(slots)));
        seconds += lifetimeSeconds;
        assertEquals("10.77.0.11", backend(packet));
        seconds += lifetimeSeconds + 1;
        assertEquals("10.77.0.12", backend(packet));
        assertEquals(1, count("vip." + (kind.equals("UDP") ? "dns" : "web") + ".conn_expired"));
    }

    @Test
    void resetOfAnUnknownFlowIsNotRemembered() {
        backend(web(1, Packets.RST));
        assertEquals(0, count("vip.web.new_flows"));
        assertEquals(1, count("vip.web.conn_miss"));
    }

    @Test
    void fullTableForwardsByHashAndOldFlowsStay() throws IOException {
        Map<Integer, String> before = all(Packets.ACK);
        for (int i = 0; i < 60_000; i++) {
            backend(Packets.tcp("10.8.0." + i % 250, i, States.VIP, 80, Packets.SYN));
        }
        long full = count("vip.web.conn_full");
        assertTrue(full > 40_000, "not remembered: " + full);
        plane.install(states.state("10.77.0.14", Backend.State.UP).build());
        assertEquals(before, all(Packets.ACK));
    }

    @Test
    void floodOfNewFlowsIsForwardedButNotRemembered() throws IOException {
        states.newFlows = 300;
        plane.install(states.build());
        Map<Integer, String> before = all(Packets.ACK);
        for (int i = 0; i < 1000; i++) {
            backend(Packets.tcp("10.8.0.1", i, States.VIP, 80, Packets.SYN));
        }
        assertEquals(900, count("vip.web.flood_bypass"));
        assertEquals(300, count("vip.web.new_flows"));
        assertEquals(before, all(Packets.ACK));
        seconds++;
        backend(Packets.tcp("10.8.0.2", 1, States.VIP, 80, Packets.SYN));
        assertEquals(301, count("vip.web.new_flows"));
    }

    @Test
    void flowsAreCountedByBackend() {
        Map<Integer, String> backends = all(Packets.SYN);
        Map<String, Integer> flows = plane.flows();
        assertEquals(
                CLIENTS, flows.values().stream().mapToInt(Integer::intValue).sum());
        assertEquals(backends.values().stream().filter("10.77.0.12"::equals).count(), (long)
                flows.getOrDefault("all.10.77.0.12", 0));
        seconds += 61;
        assertEquals(
                0, plane.flows().values().stream().mapToInt(Integer::intValue).sum());
    }

    /** If only the source is hashed, all flows of a client have the same hash, but each has its own entry. */
    @Test
    void separatesFlowsWithEqualHash() throws IOException {
        states.addresses.clear();
        states.service("a", States.VIP, 6, 80, FlowKey.SOURCE, true, Echo.FORWARD);
        states.service("b", States.VIP, 6, 81, FlowKey.SOURCE, true, Echo.FORWARD);
        plane.install(states.build());
        backend(Packets.tcp("10.9.1.5", 1, States.VIP, 80, Packets.ACK));
        backend(Packets.tcp("10.9.1.5", 1, States.VIP, 81, Packets.ACK));
        backend(Packets.tcp("10.9.1.5", 2, States.VIP, 80, Packets.ACK));
        assertEquals(0, count("vip.a.conn_hit"));
        assertEquals(2, count("vip.a.new_flows"));
        assertEquals(1, count("vip.b.new_flows"));
    }

    @Test
    void packetsAreCounted() {
        backend(Packets.udp("10.9.1.5", 1, States.VIP, 53, 10));
        assertEquals(
                DropReason.NO_VIP,
                plane.accept(Packets.udp("10.9.1.5", 1, States.VIP, 54, 10)).dropped());
        assertEquals(1, count("vip.dns.packets"));
        assertEquals(38, count("vip.dns.bytes"));
        assertEquals(1, count("drop.no_vip"));
        assertEquals(
                38,
                plane.counters().entrySet().stream()
                        .filter(entry -> entry.getKey().matches("backend\\.all\\..*\\.bytes"))
                        .mapToLong(Map.Entry::getValue)
                        .sum());
    }

    private void installAffinity(int backend) throws IOException {
        states.addresses.clear();
        states.addresses.add(new VirtualAddress(
                "web",
                Packets.address(States.VIP),
                6,
                80,
                "all",
                FlowKey.FIVE_TUPLE,
                true,
                true,
                Echo.FORWARD,
                new Affinity(300, 24),
                false));
        plane.install(states.build(new LookupTable(backend)));
    }

    @Test
    void affinityLastsUntilTheClientHasBeenIdle() throws IOException {
        installAffinity(0);
        backend(web(1, Packets.ACK));
        installAffinity(1);
        for (int i = 0; i < 3; i++) {
            seconds += 300;
            backend(web(1, Packets.ACK));
        }
        seconds += 300;
        assertEquals("10.77.0.11", backend(Packets.tcp("10.9.1.200", 1, States.VIP, 80, Packets.SYN)));
        assertEquals("10.77.0.12", backend(Packets.tcp("10.9.0.5", 1, States.VIP, 80, Packets.SYN)), "another prefix");
        seconds += 301;
        assertEquals("10.77.0.12", backend(web(2, Packets.SYN)));
        assertEquals("10.77.0.11", backend(web(1, Packets.ACK)), "the running connection stays");
        assertEquals("10.77.0.12", backend(web(3, Packets.SYN)), "and does not change the affinity");
    }

    @Test
    void affinityLeavesDrainingBackendWithoutMovingConnections() throws IOException {
        installAffinity(0);
        backend(web(1, Packets.ACK));
        states.state("10.77.0.11", Backend.State.DRAINING);
        installAffinity(1);
        assertEquals("10.77.0.12", backend(web(2, Packets.SYN)));
        assertEquals("10.77.0.11", backend(web(1, Packets.ACK)));
    }
}
