package carousel.service.maglev.internal.common.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.internal.maglev.Backend;
import carousel.itest.doubles.ManualLoop;
import carousel.itest.doubles.SimulatedGroup;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.control.TestCluster.Node;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness;
import carousel.service.maglev.internal.common.reconcile.StartupGate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Balancers that agree on configuration and health, in virtual time. */
class ClusterTest {
    private final TestCluster cluster = new TestCluster();
    private final ManualLoop loop = cluster.loop;
    private final SimulatedGroup network = cluster.network;
    private final Map<Integer, Node> nodes = cluster.nodes;

    private Node node(int id) {
        return cluster.node(id);
    }

    @Test
    void allNodesSelectSameBackend() {
        cluster.start();
        cluster.assertAllEqual();
        var packet = Packets.udp("10.9.1.5", 1, "192.0.2.10", 80, 10);
        assertNull(node(2).map.get("maglev.vip.web.proto"));
        node(2).set("vip.web.proto", "udp");
        loop.advanceMillis(101);
        cluster.assertAllEqual();
        Set<Object> backends = new HashSet<>();
        nodes.values()
                .forEach(node ->
                        backends.add(node.plane.accept(packet).packets().get(0).getInt(16)));
        assertEquals(1, backends.size());
    }

    /** When keys are set one by one, the configuration is invalid until the last is set. */
    @Test
    void ignoresIncompleteChange() {
        cluster.start();
        long epoch = node(1).state().epoch();
        node(3).set("vip.dns.addr", "192.0.2.11");
        loop.advanceMillis(1000);
        assertTrue(
                node(3).balancer.problem().contains("maglev.vip.dns.pool"),
                node(3).balancer.problem());
        assertEquals(epoch, node(1).state().epoch());
        node(3).set("vip.dns.pool", "web");
        loop.advanceMillis(200);
        assertEquals("", node(3).balancer.problem());
        assertEquals(2, node(1).state().addresses().size());
        cluster.assertAllEqual();
    }

    @Test
    void appliesConcurrentChangesFromSeveralNodes() {
        cluster.start();
        node(1).set("pool.web.backend.10.77.0.21.weight", "2");
        node(2).set("pool.web.backend.10.77.0.22.weight", "3");
        node(3).set("mtu", "1400");
        loop.advanceMillis(500);
        assertEquals(5, node(1).pool().backends().size());
        assertEquals(1400, node(1).state().settings().mtuBytes());
        cluster.assertAllEqual();
    }

    @Test
    void joiningNodeAdoptsClusterConfiguration() {
        cluster.start();
        node(1).set("pool.web.backend.10.77.0.14.weight", "2");
        loop.advanceMillis(500);
        cluster.add(4, TestCluster.keys());
        loop.advanceMillis(500);
        cluster.assertAllEqual();
        assertEquals(
                "2",
                Objects.requireNonNull(node(4).map.get("maglev.pool.web.backend.10.77.0.14.weight"))
                        .toString());
        assertEquals(List.of(), node(4).state().addresses(), "it has no tunnel address");
    }

    @Test
    void minorityKeepsForwardingAndAdoptsMajorityStateOnMerge() {
        cluster.start();
        network.partition(Set.of(3));
        loop.advanceMillis(500);
        String before = node(3).digest();
        node(1).set("pool.web.backend.10.77.0.14.weight", "1");
        loop.advanceMillis(500);
        assertEquals(before, node(3).digest());
        assertNotEquals(before, node(1).digest());
        cluster.isQuorate = false;
        node(3).set("mtu", "1300");
        loop.advanceMillis(500);
        assertEquals(1500, node(3).state().settings().mtuBytes());
        assertTrue(
                node(3).balancer.problem().startsWith("Without quorum"),
                node(3).balancer.problem());
        assertNull(node(3).plane
                .accept(Packets.tcp("10.9.1.5", 1, "192.0.2.10", 80, 2))
                .dropped());
        network.heal();
        cluster.isQuorate = true;
        loop.advanceMillis(2000);
        cluster.assertAllEqual();
        assertEquals(4, node(3).pool().backends().size());
        assertEquals(1300, node(1).state().settings().mtuBytes(), "the wish waited for quorum");
    }

    @Test
    void marksBackendDownByMajority() {
        cluster.start();
        node(1).unreachable.add("10.77.0.12");
        loop.advanceMillis(20_000);
        assertEquals(Backend.State.UP, node(1).backend("10.77.0.12"));
        node(2).unreachable.add("10.77.0.12");
        loop.advanceMillis(6_500);
        for (Node node : nodes.values()) {
            assertEquals(Backend.State.DOWN, node.backend("10.77.0.12"));
        }
        cluster.assertAllEqual();
        node(2).unreachable.clear();
        loop.advanceMillis(6_500);
        assertEquals(Backend.State.UP, node(3).backend("10.77.0.12"));
        cluster.assertAllEqual();
    }

    /** A dead node's vote no longer counts. One of two is not a majority, but one of one is. */
    @Test
    void countsOnlyVotesOfCurrentMembers() {
        cluster.start();
        node(1).unreachable.add("10.77.0.12");
        loop.advanceMillis(10_000);
        cluster.kill(3);
        assertEquals(Backend.State.UP, node(1).backend("10.77.0.12"));
        cluster.kill(2);
        assertEquals(Backend.State.DOWN, node(1).backend("10.77.0.12"));
        assertEquals(0, node(1).state().balancers().table().size());
    }

    @Test
    void raisesShareOfNewBackendInSteps() {
        cluster.start();
        node(1).set("pool.web.slow_start_ms", "10000");
        loop.advanceMillis(200);
        node(2).set("pool.web.backend.10.77.0.14.weight", "1");
        loop.advanceMillis(200);
        int last = 0;
        for (int step = 1; step <= 10; step++) {
            var table = node(3).pool().table();
            int share = 0;
            for (int slot = 0; slot < table.size(); slot++) {
                share += table.backend(slot) == 3 ? 1 : 0;
            }
            assertTrue(share > last, "step " + step + ": " + share);
            assertEquals(65537.0 * step / (30 + step), share, 700);
            cluster.assertAllEqual();
            last = share;
            loop.advanceMillis(1000);
        }
        long epoch = node(1).state().epoch();
        loop.advanceMillis(10_000);
        assertEquals(epoch, node(1).state().epoch(), "it has its whole share");
    }

    /** They kept forwarding while the node was down, possibly with a newer configuration than its file. */
    @Test
    void leavesPersistentPlanesUnchangedUntilQuorum() {
        Map<String, String> keys = TestCluster.keys();
        keys.put("persistent", "yes");
        cluster.isQuorate = false;
        Node node = cluster.add(1, keys);
        loop.advanceMillis(5000);
        assertNull(node.installer.current());
        assertEquals(StartupGate.WAITING, node.balancer.problem());
        cluster.isQuorate = true;
        loop.advanceMillis(1500);
        assertEquals(1, node.state().addresses().size());
        assertEquals("", node.balancer.problem());
    }

    @Test
    void updatesPersistentPlanesAfterQuorumTimeout() {
        Map<String, String> keys = TestCluster.keys();
        keys.put("persistent", "yes");
        cluster.isQuorate = false;
        Node node = cluster.add(1, keys);
        loop.advanceMillis(11_000);
        assertEquals(1, node.state().addresses().size());
        assertEquals("", node.balancer.problem());
    }

    @Test
    void rejectsInvalidFile() {
        Map<String, String> keys = TestCluster.keys();
        keys.put("table_size", "65536");
        Node node = cluster.add(1, keys);
        loop.advanceMillis(1000);
        assertEquals(
                "maglev.table_size is \"65536\", expected a prime, such as 65537 or 655373.", node.balancer.problem());
        node.set("table_size", "16381");
        loop.advanceMillis(1000);
        assertEquals("", node.balancer.problem());
        assertEquals(16381, node.pool().table().size());
    }

    @Test
    void nodeWithoutKeysDoesNotJoin() {
        Node node = cluster.add(1, Map.of());
        loop.advanceMillis(1000);
        assertNull(node.balancer.agreed());
        node.set("mtu", "1400");
        loop.advanceMillis(1000);
        assertFalse(Objects.requireNonNull(node.balancer.agreed()).keys().isEmpty());
        node.balancer.stop();
        loop.advanceMillis(10_000);
        assertEquals(0, loop.runningTimers());
    }

    @Test
    void checksUnreachableBackendImmediately() {
        cluster.start();
        nodes.values().forEach(node -> node.set("check.web.interval_ms", "60000"));
        node(1).set("check.web.fall", "1");
        loop.advanceMillis(61_000);
        nodes.values().forEach(node -> node.unreachable.add("10.77.0.11"));
        for (Node node : nodes.values()) {
            for (int port = 1; port < 50; port++) {
                var wrapped = node.plane
                        .accept(Packets.tcp("10.9.1.5", port, "192.0.2.10", 80, 2))
                        .packets()
                        .get(0);
                if (wrapped.get(19) == 11) {
                    node.plane.accept(Packets.unreachable("10.77.0.254", wrapped));
                    break;
                }
            }
        }
        loop.advanceMillis(1500);
        assertEquals(Backend.State.DOWN, node(1).backend("10.77.0.11"));
    }

    private void assertFallbackOnAllNodes(@Nullable String expected) {
        loop.advanceMillis(500);
        for (Node node : nodes.values()) {
            assertEquals("", node.balancer.problem());
            assertEquals(expected, node.pool().fallback());
            CmapValue value = node.map.get("maglev.pool.web.fallback");
            assertEquals(expected, value == null ? null : value.toString());
        }
    }

    @Test
    void replicatesFallbackAndRejectsItsRemovedName() {
        cluster.start();
        node(1).set("pool.a.backends", "10.98.0.1");
        node(1).set("pool.b.backends", "10.98.0.2");

        node(1).set("pool.web.fallback", "a");
        assertFallbackOnAllNodes("a");

        node(2).set("pool.web.last_resort", "b");
        loop.advanceMillis(500);
        assertEquals(
                "The key maglev.pool.web.last_resort was removed. Rename it to fallback.",
                node(2).balancer.problem());
        node(2).map.delete("maglev.pool.web.last_resort");
        assertFallbackOnAllNodes("a");

        node(3).map.delete("maglev.pool.web.fallback");
        assertFallbackOnAllNodes(null);
    }

    /** One vote of three does not take the backends down, but this node would lose every packet. */
    @Test
    void nodeThatReachesNoBackendStopsServing() {
        cluster.start();
        node(1).unreachable.addAll(List.of("10.77.0.11", "10.77.0.12"));
        loop.advanceMillis(6_500);
        assertEquals(AddressReadiness.Level.READY, node(1).readiness().level());
        node(1).unreachable.add("10.77.0.13");
        loop.advanceMillis(6_500);
        assertEquals(Backend.State.UP, node(1).backend("10.77.0.13"));
        assertEquals(
                AddressReadiness.Status.blocked("This node reaches no backend of pool web (10.77.0.11: no response)."
                        + " Check the network between this node and the backends."),
                node(1).readiness());
        assertEquals(AddressReadiness.Level.READY, node(2).readiness().level());
        node(1).unreachable.remove("10.77.0.12");
        loop.advanceMillis(6_500);
        assertEquals(AddressReadiness.Level.READY, node(1).readiness().level());
    }

    @Test
    void addressWithOtherPortsKeepsAnOwnerWithoutBackends() {
        cluster.start();
        var address = Packets.address("192.0.2.10");
        nodes.values().forEach(node -> node.unreachable.addAll(List.of("10.77.0.11", "10.77.0.12", "10.77.0.13")));
        loop.advanceMillis(6_500);
        assertEquals(
                AddressReadiness.Level.BLOCKED,
                node(1).condition().readiness().forOwner(address).level());
        node(1).set("vip.web.other_ports", "local");
        loop.advanceMillis(500);
        assertEquals(AddressReadiness.Level.BLOCKED, node(1).readiness().level());
        assertEquals(
                AddressReadiness.Status.READY, node(1).condition().readiness().forOwner(address));
        assertTrue(node(1).condition().readiness().isLastResort(address));
    }

    @Test
    void addressIsPendingUntilFirstCheckPasses() {
        Node node = cluster.add(1, TestCluster.keys());
        loop.advanceMillis(50);
        assertEquals(AddressReadiness.Level.PENDING, node.readiness().level());
        loop.advanceMillis(100);
        assertEquals(AddressReadiness.Level.READY, node.readiness().level());
    }

    @Test
    void reconcilesEverySecond() {
        cluster.start();
        List<AddressReadiness> passes = new ArrayList<>();
        node(1).installer.addStep(readiness -> {
            passes.add(readiness);
            return List.of();
        });
        loop.advanceMillis(5_000);
        assertEquals(5, passes.size());
    }

    @Test
    void portWithoutBackendsIsNotReadyAlthoughItsAddressIs() {
        cluster.start();
        node(1).set("vip.tls.addr", "192.0.2.10");
        node(1).set("vip.tls.port", "443");
        node(1).set("pool.tls.backend.10.77.0.11.state", "disabled");
        loop.advanceMillis(6_500);
        AddressReadiness readiness = node(1).condition().readiness();
        assertEquals(
                List.of("tls BLOCKED", "web READY"),
                readiness.state().addresses().stream()
                        .map(service ->
                                service.name() + " " + readiness.of(service).level())
                        .sorted()
                        .toList());
        assertTrue(node(1).condition().problems().toString().contains("vip tls"));
    }
}
