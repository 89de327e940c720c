package carousel.service.maglev.internal.common.control;

import static carousel.api.internal.maglev.Backend.State.DOWN;
import static carousel.api.internal.maglev.Backend.State.DRAINING;
import static carousel.api.internal.maglev.Backend.State.UP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.NodeConfiguration;
import carousel.api.internal.maglev.Backend;
import carousel.itest.doubles.Seeds;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.control.TestCluster.Node;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Balancers that are also backends. Node N has the address 10.77.0.1N. */
class VoteWeightTest {
    private static final String FIRST = "10.77.0.11";
    private static final String SECOND = "10.77.0.12";
    private static final String THIRD = "10.77.0.13";

    private final TestCluster cluster = new TestCluster();

    private void start(int nodes, String... backends) {
        Map<String, String> keys = TestCluster.keys();
        keys.put("pool.web.backends", String.join(" ", backends));
        for (int id = 1; id <= nodes; id++) {
            cluster.add(id, keys).ownAddresses.add("10.77.0.1" + id);
        }
        settle();
    }

    private void settle() {
        cluster.loop.advanceMillis(7_000);
    }

    private List<Backend.State> states(int nodeId) {
        return cluster.node(nodeId).pool().backends().stream()
                .map(Backend::state)
                .toList();
    }

    private void assertOnAllNodes(Backend.State... expected) {
        settle();
        cluster.assertAllEqual();
        assertEquals(List.of(expected), states(cluster.nodes.keySet().iterator().next()));
    }

    @Test
    void serverThatOnlyReachesItselfIsDown() {
        start(2, FIRST, SECOND);
        cluster.node(1).unreachable.add(SECOND);
        assertOnAllNodes(UP, DOWN);
        cluster.node(1).unreachable.clear();
        assertOnAllNodes(UP, UP);
    }

    @Test
    void ownResultCountsAgainWhenTheOtherNodeLeaves() {
        start(2, FIRST, SECOND);
        cluster.node(1).unreachable.add(SECOND);
        assertOnAllNodes(UP, DOWN);
        cluster.kill(1);
        assertOnAllNodes(UP, UP);
    }

    @Test
    void serversThatCannotReachEachOtherUseTheirOwnBackends() {
        start(2, FIRST, SECOND);
        cluster.node(1).unreachable.add(SECOND);
        cluster.node(2).unreachable.add(FIRST);
        settle();
        assertEquals(List.of(UP, DOWN), states(1));
        assertEquals(List.of(DOWN, UP), states(2));
        assertEquals(Level.READY, cluster.node(2).readiness().level());
        cluster.node(2).unreachable.add(SECOND);
        settle();
        assertEquals(List.of(DOWN, DOWN), states(2));
        assertEquals(Level.BLOCKED, cluster.node(2).readiness().level());
    }

    @Test
    void nodeThatIsCutOffTakesNoOtherServerDown() {
        start(2, FIRST, SECOND, THIRD);
        cluster.node(1).unreachable.addAll(List.of(SECOND, THIRD));
        cluster.node(2).unreachable.add(FIRST);
        assertOnAllNodes(DOWN, UP, UP);
    }

    @Test
    void nodeThatCannotForwardTakesNoBackendDown() {
        start(2, FIRST, SECOND);
        Node blocked = cluster.node(1);
        blocked.installer.remove(blocked.plane);
        blocked.unreachable.add(SECOND);
        cluster.node(2).unreachable.add(FIRST);
        assertOnAllNodes(DOWN, UP);
    }

    @Test
    void checkThatCannotRunLeavesTheDecisionToOtherNodes() {
        start(2, FIRST, SECOND, THIRD);
        cluster.node(1).canRunChecks = false;
        assertOnAllNodes(UP, UP, UP);
        assertTrue(
                cluster.node(1).condition().problems().toString().contains("cannot run the health check (no process)"));
        cluster.node(2).unreachable.addAll(List.of(SECOND, THIRD));
        assertOnAllNodes(UP, DOWN, DOWN);
    }

    @Test
    void backendsStayUpIfNoNodeCanRunItsFirstCheck() {
        for (int id = 1; id <= 2; id++) {
            cluster.add(id, TestCluster.keys()).canRunChecks = false;
        }
        assertOnAllNodes(UP, UP, UP);
        assertEquals(Level.READY, cluster.node(1).readiness().level());
    }

    /** Repeated votes must not keep each other alive, whatever came before. */
    @Test
    void votesComeToRestAndRecoverAfterRandomFaults() {
        start(3, FIRST, SECOND, THIRD);
        Random random = new Random(1);
        for (int round = 0; round < Seeds.count(30); round++) {
            for (Node node : cluster.nodes.values()) {
                node.canRunChecks = random.nextInt(4) > 0;
                node.unreachable.clear();
                List.of(FIRST, SECOND, THIRD).stream()
                        .filter(any -> random.nextBoolean())
                        .forEach(node.unreachable::add);
            }
            settle();
            long epoch = cluster.node(1).state().epoch();
            settle();
            assertEquals(epoch, cluster.node(1).state().epoch(), "round " + round);
        }
        for (Node node : cluster.nodes.values()) {
            node.canRunChecks = true;
            node.unreachable.clear();
        }
        assertOnAllNodes(UP, UP, UP);
    }

    @Test
    void backendsOfAStandbyNodeDrainAlsoWhileItIsAway() {
        start(2, FIRST, SECOND, THIRD);
        List<NodeConfiguration> nodelist = List.of(new NodeConfiguration(
                3, "third", new TreeMap<>(Map.of(0, Packets.address(THIRD))), Collections.emptySortedMap()));
        cluster.nodes.values().forEach(node -> node.balancer.setStandby(Set.of(2), nodelist));
        assertOnAllNodes(UP, DRAINING, UP);
        cluster.kill(2);
        assertOnAllNodes(UP, DRAINING, UP);
        cluster.node(1).balancer.setStandby(Set.of(3), nodelist);
        assertOnAllNodes(UP, UP, DRAINING);
    }

    @Test
    void drainWaitsUntilTheNewOwnerOfABalancedAddressHasSeenTheFlows() {
        start(2, FIRST, SECOND);
        cluster.node(1).set("floating.web.priority.2", "200");
        settle();
        cluster.nodes.values().forEach(node -> node.balancer.setStandby(Set.of(2), List.of()));
        cluster.loop.advanceMillis(2_900);
        assertEquals(List.of(UP, UP), states(1));
        cluster.node(1).balancer.setStandby(Set.of(2), List.of());
        cluster.loop.advanceMillis(200);
        assertEquals(List.of(UP, DRAINING), states(1));
        cluster.node(1).balancer.setStandby(Set.of(), List.of());
        cluster.loop.advanceMillis(1);
        assertEquals(List.of(UP, UP), states(1));
    }
}
