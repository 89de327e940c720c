package carousel.service.maglev.internal.common.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.Backend;
import carousel.service.maglev.internal.common.control.TestCluster.Node;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Configurations that exceed the heap of some or all balancers. */
class HeapLimitTest {
    private static final String LIMIT = "half of the Java heap";
    private static final int DEFAULT_CONNECTIONS = 1 << 20;
    private static final long SMALL_HEAP_BYTES = 64 << 20;
    private static final List<Integer> IDS = List.of(1, 2, 3);

    private final TestCluster cluster = new TestCluster();

    private static void assertReportsLimit(Node node) {
        assertTrue(node.balancer.problem().contains(LIMIT), node.balancer.problem());
    }

    private void set(int id, String key, String value) {
        cluster.node(id).set(key, value);
        cluster.loop.advanceMillis(1000);
    }

    private void restartAll(Map<String, String> file) {
        for (int id : IDS) {
            cluster.network.crash(id);
            Objects.requireNonNull(cluster.nodes.remove(id)).balancer.stop();
        }
        for (int id : IDS) {
            cluster.network.restart(id);
            cluster.network.partition(Set.of(id));
            cluster.add(id, file);
            cluster.loop.advanceMillis(500);
        }
        cluster.network.heal();
        cluster.loop.advanceMillis(2000);
    }

    @Test
    void changeInCmapIsNotProposed() {
        cluster.start();
        set(1, "connections", "16777216");
        assertReportsLimit(cluster.node(1));
        assertEquals(TestCluster.keys(), cluster.node(2).running());
        set(1, "connections", "4096");
        assertEquals("", cluster.node(1).balancer.problem());
        assertEquals(4096, cluster.node(2).state().settings().connections());
    }

    @Test
    void fileThatAllNodesHaveReadIsNotAdopted() {
        cluster.start();
        Map<String, String> file = TestCluster.keys();
        file.put("connections", "16777216");
        cluster.nodes.values().forEach(node -> node.reload(file));
        cluster.loop.advanceMillis(3000);
        for (Node node : cluster.nodes.values()) {
            assertEquals(TestCluster.keys(), node.running());
            assertTrue(node.balancer.fileAdoption().problems().toString().contains(LIMIT));
        }
    }

    @Test
    void smallerNodeKeepsItsFlowTableAndStillDrains() {
        cluster.heapBytes.put(3, SMALL_HEAP_BYTES);
        cluster.start();
        set(1, "connections", "2097152");
        set(3, "pool.web.backend.10.77.0.11.state", "draining");
        assertEquals(2_097_152, cluster.node(1).state().settings().connections());
        assertEquals(DEFAULT_CONNECTIONS, cluster.node(3).state().settings().connections());
        assertEquals(Backend.State.DRAINING, cluster.node(3).backend("10.77.0.11"));
        assertEquals("", cluster.node(1).balancer.problem());
        assertReportsLimit(cluster.node(3));
        cluster.assertAllEqual();
    }

    @Test
    void smallerNodeKeepsItsPoolsAndDoesNotVoteOnNewBackends() {
        cluster.heapBytes.put(2, SMALL_HEAP_BYTES);
        Node large = cluster.add(1, TestCluster.keys());
        Node small = cluster.add(2, TestCluster.keys());
        cluster.loop.advanceMillis(1000);
        large.unreachable.add("10.77.0.14");
        large.set("pool.web.backend.10.77.0.14.weight", "1");
        set(1, "table_size", "1000003");
        assertEquals(65_537, small.pool().table().size());
        assertEquals(Backend.State.DOWN, large.backend("10.77.0.14"));
        assertReportsLimit(small);
        set(2, "table_size", "251");
        assertEquals("", small.balancer.problem());
        cluster.assertAllEqual();
    }

    @Test
    void storedValueThatDoesNotFitIsKeptForALargerHeap() {
        cluster.start();
        set(1, "connections", "2097152");
        IDS.forEach(id -> cluster.heapBytes.put(id, SMALL_HEAP_BYTES));
        restartAll(TestCluster.keys());
        for (Node node : cluster.nodes.values()) {
            assertEquals(DEFAULT_CONNECTIONS, node.state().settings().connections());
            assertEquals(1, node.state().addresses().size());
            assertReportsLimit(node);
        }
        cluster.heapBytes.clear();
        restartAll(TestCluster.keys());
        assertEquals(2_097_152, cluster.node(2).state().settings().connections());
        assertEquals("", cluster.node(2).balancer.problem());
    }

    @Test
    void nodeWhosePoolsDoNotFitAtItsStartKeepsTheFloatingAddresses() {
        cluster.heapBytes.put(1, SMALL_HEAP_BYTES);
        Map<String, String> file = TestCluster.keys();
        file.put("table_size", "5000011");
        file.put("floating.db.addr", "192.0.2.20");
        Node node = cluster.add(1, file);
        cluster.loop.advanceMillis(1000);
        assertNull(node.state().pools().get("web"));
        assertEquals(1, node.condition().readiness().configuration().floating().size());
        assertReportsLimit(node);
    }
}
