package carousel.service.maglev.internal.common.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupListener;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.api.internal.maglev.Backend;
import carousel.itest.doubles.ManualLoop;
import carousel.service.maglev.internal.common.agreement.AgreedState;
import carousel.service.maglev.internal.common.agreement.BalancerMessages;
import carousel.service.maglev.internal.common.agreement.HealthResults;
import carousel.service.maglev.internal.common.agreement.SlowStartTimers;
import carousel.service.maglev.internal.common.config.ConfigurationParser;
import carousel.service.maglev.internal.common.config.InvalidConfigurationException;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Balancers whose process group has uncommon members. */
class GroupTest {
    private final TestCluster cluster = new TestCluster();
    private final ManualLoop loop = cluster.loop;

    @Test
    void silentMemberDoesNotBlockBalancers() {
        Map<String, String> keys = TestCluster.keys();
        keys.put("tunnel.4", "10.99.0.4");
        keys.remove("tunnel.1");
        List.of(2, 3, 4).forEach(id -> cluster.add(id, keys));
        loop.advanceMillis(500);
        joinAsBalancer(1, (sender, message) -> {});
        loop.advanceMillis(5_500);
        cluster.node(2).set("mtu", "1400");
        cluster.node(2).set("pool.web.slow_start_ms", "1000");
        loop.advanceMillis(500);
        cluster.node(3).set("pool.web.backend.10.77.0.14.weight", "1");
        loop.advanceMillis(2_000);
        cluster.assertAllEqual();
        assertEquals(1400, cluster.node(4).state().settings().mtuBytes());
        assertEquals(3, cluster.node(4).state().balancers().backends().size());
        var agreed = cluster.node(4).balancer.agreed();
        assertEquals(Map.of(), agreed == null ? null : agreed.steps(), "steps are taken without the lowest node");
    }

    @Test
    void observersThatKeepJoiningDelayNoChange() {
        cluster.start();
        cluster.node(2).set("mtu", "1400");
        for (int i = 0; i < 30; i++) {
            joinAsClient(4, (sender, message) -> {});
            loop.advanceMillis(10);
        }
        assertEquals(1400, cluster.node(1).state().settings().mtuBytes());
        long epoch = cluster.node(1).state().epoch();
        joinAsClient(4, (sender, message) -> {});
        loop.advanceMillis(200);
        assertEquals(epoch, cluster.node(1).state().epoch(), "no new exchange of states");
        cluster.assertAllEqual();
    }

    @Test
    void stateOfAnotherNodeCannotSetTheHookOrBreakTheMap() {
        cluster.start();
        cluster.node(1).set("hook", "/own");
        loop.advanceMillis(200);
        cluster.isQuorate = false; // so that no balancer corrects the keys before the test reads them
        SortedMap<String, String> keys = new TreeMap<>(TestCluster.keys());
        keys.putAll(Map.of("hook", "/foreign", "no key", "1", "long", "x".repeat(20_000), "mtu", "1400"));
        keys.put("command.web", "/foreign");
        joinAsBalancer(
                4,
                (sender, message) -> BalancerMessages.decode(message)
                        .filter(BalancerMessages.State.class::isInstance)
                        .map(BalancerMessages.State.class::cast)
                        .filter(state -> state.version() < 99)
                        .map(state -> BalancerMessages.encode(new BalancerMessages.State(
                                state.view(), 0, 99, 0, keys, new TreeMap<>(), HealthResults.NONE)))
                        .ifPresent(response -> {
                            var _ = cluster.network.sessions(4).get(0).multicast(response);
                        }));
        loop.advanceMillis(500);
        assertNull(cluster.node(2).map.get("maglev.command.web"));
        assertEquals("1400", String.valueOf(cluster.node(2).map.get("maglev.mtu")), "the state was adopted");
        assertEquals("/own", String.valueOf(cluster.node(1).map.get("maglev.hook")));
        assertNull(cluster.node(2).map.get("maglev.hook"));
        assertNull(cluster.node(2).map.get("maglev.long"));
        var agreed = cluster.node(2).balancer.agreed();
        assertTrue(agreed != null && !agreed.keys().containsKey("hook"), "it is not passed on to other nodes either");
    }

    @Test
    void natTablesStayThoseOfAnEarlierReleaseUntilTheKeyIsDeleted() {
        Map<String, String> keys = TestCluster.keys();
        keys.put("pool.web.encap", "nat");
        List.of(1, 2).forEach(id -> cluster.add(id, keys));
        loop.advanceMillis(1000);
        assertEquals(1021, cluster.node(1).pool().table().size());
        // Like release 0.8.0, this balancer sends its state without SmallNatTables.
        joinAsBalancer(3, (sender, message) -> {
            if (sender.nodeId() == 1
                    && BalancerMessages.decode(message).orElse(null) instanceof BalancerMessages.State state) {
                var _ = cluster.network.sessions(3).get(0).multicast(BalancerMessages.encode(state));
            }
        });
        loop.advanceMillis(1000);
        cluster.network.kill(3);
        loop.advanceMillis(1000);
        cluster.add(3, keys);
        loop.advanceMillis(1000);
        assertEquals(65_537, cluster.node(3).pool().table().size());
        cluster.assertAllEqual();
        cluster.node(2).map.delete("maglev.table_size");
        loop.advanceMillis(1000);
        assertEquals(1021, cluster.node(3).pool().table().size());
    }

    /** A node that starts alone sees many events before it merges, but its file must still lose. */
    @Test
    void fileOfJoiningNodeDoesNotOverrideCluster() {
        cluster.start();
        cluster.isQuorate = false;
        cluster.network.partition(Set.of(4));
        Map<String, String> keys = TestCluster.keys();
        keys.put("mtu", "1300");
        TestCluster.Node late = cluster.add(4, keys);
        for (int i = 0; i < 10; i++) {
            late.unreachable.add("10.77.0.12");
            loop.advanceMillis(10_000);
            late.unreachable.clear();
            loop.advanceMillis(10_000);
        }
        assertEquals(1300, late.state().settings().mtuBytes(), "alone it goes by its file");
        cluster.isQuorate = true;
        cluster.network.heal();
        loop.advanceMillis(1_000);
        assertEquals(1500, late.state().settings().mtuBytes());
        cluster.assertAllEqual();
    }

    /** The node that should propose the step may have left. */
    @Test
    void repeatsStepUntilAgreed() throws InvalidConfigurationException {
        SortedMap<String, String> keys = new TreeMap<>(TestCluster.keys());
        keys.put("pool.web.slow_start_ms", "10000");
        MaglevSettings configuration = ConfigurationParser.parse(keys);
        AgreedState first =
                new AgreedState(1, 1, keys, new TreeMap<>(Map.of("web/10.77.0.11", 1)), Set.of(), Set.of(1));
        List<Integer> due = new ArrayList<>();
        SlowStartTimers ramps = new SlowStartTimers(loop, steps -> due.addAll(steps.values()));
        ramps.apply(first, configuration);
        loop.advanceMillis(2_100);
        assertEquals(List.of(2, 2), due);
        ramps.apply(first.withSteps(Map.of("web/10.77.0.11", 2)), configuration);
        loop.advanceMillis(1_100);
        assertEquals(List.of(2, 2, 3), due);
        ramps.apply(first.withSteps(Map.of()), configuration);
        assertEquals(0, loop.runningTimers());
    }

    /** The hook runs as root, and other users may write keys. */
    @Test
    void doesNotReplicatePrograms() {
        cluster.start();
        cluster.node(1).set("hook", "true");
        cluster.node(1).set("command.web", "true");
        loop.advanceMillis(1_000);
        assertEquals("", cluster.node(1).balancer.problem());
        assertNull(cluster.node(2).map.get("maglev.hook"));
        assertNull(cluster.node(2).map.get("maglev.command.web"));
    }

    @Test
    void changingIntervalKeepsBackendDown() {
        cluster.start();
        cluster.nodes.values().forEach(node -> node.unreachable.add("10.77.0.12"));
        loop.advanceMillis(7_000);
        assertEquals(Backend.State.DOWN, cluster.node(1).backend("10.77.0.12"));
        int rebuilds = rebuilds();
        cluster.node(1).set("check.web.interval_ms", "500");
        loop.advanceMillis(7_000);
        assertEquals(Backend.State.DOWN, cluster.node(1).backend("10.77.0.12"));
        assertEquals(rebuilds, rebuilds(), "no table was filled again");
    }

    /** During the new backend's first check, one node's vote on another backend must not become a majority. */
    @Test
    void addingBackendDoesNotAffectOthers() {
        cluster.start();
        cluster.node(1).unreachable.add("10.77.0.12");
        loop.advanceMillis(10_000);
        int rebuilds = rebuilds();
        cluster.node(2).set("pool.web.backend.10.77.0.14.weight", "1");
        loop.advanceMillis(5_000);
        assertEquals(rebuilds + 1, rebuilds());
        assertEquals(Backend.State.UP, cluster.node(1).backend("10.77.0.12"));
    }

    /** Each of two nodes may be quorate alone. The flows of the older one must not move. */
    @Test
    void keepsOlderHashKeyOnMerge() {
        TestCluster.Node first = cluster.add(1, TestCluster.keys());
        loop.advanceMillis(60_000);
        var key = first.map.get("maglev.hash_key");
        cluster.network.partition(Set.of(2));
        TestCluster.Node late = cluster.add(2, TestCluster.keys());
        late.unreachable.add("10.77.0.12");
        loop.advanceMillis(10_000);
        assertNotEquals(key, late.map.get("maglev.hash_key"));
        cluster.network.heal();
        loop.advanceMillis(1_000);
        assertEquals(key, first.map.get("maglev.hash_key"));
        cluster.assertAllEqual();
    }

    /** The health results and the agreed state survive the session. */
    @Test
    void rejoinsAfterSessionEnds() {
        TestCluster.Node node = cluster.add(1, TestCluster.keys());
        node.unreachable.add("10.77.0.12");
        loop.advanceMillis(10_000);
        assertEquals(Backend.State.DOWN, node.backend("10.77.0.12"));
        String before = node.digest();
        long epoch = node.state().epoch();
        cluster.network.endSessions(1, "it fell behind");
        loop.advanceMillis(2_000);
        assertTrue(node.state().epoch() > epoch, "it is in the group again");
        assertEquals(before, node.digest());
        node.set("mtu", "1400");
        loop.advanceMillis(200);
        assertEquals(1400, node.state().settings().mtuBytes());
    }

    @Test
    void retriesFailedJoin() {
        cluster.network.crash(1);
        TestCluster.Node node = cluster.add(1, TestCluster.keys());
        loop.advanceMillis(2_000);
        assertNull(node.installer.current());
        cluster.network.restart(1);
        loop.advanceMillis(2_000);
        assertEquals(3, node.pool().backends().size());
    }

    @Test
    void countsBalancerWhoseStateIsDelayedUntilAnotherHasLeft() {
        cluster.start();
        cluster.network.blockSending(2, true);
        cluster.add(4, TestCluster.keys());
        loop.advanceMillis(6_000);
        cluster.kill(4);
        assertEquals(2, cluster.node(1).state().balancers().backends().size());
        cluster.network.blockSending(2, false);
        loop.advanceMillis(500);
        assertEquals(3, cluster.node(1).state().balancers().backends().size());
        cluster.assertAllEqual();
    }

    @Test
    void restoresKeysAfterExchangeThatOnlyNewNodeAnswered() {
        TestCluster.Node first = cluster.add(1, TestCluster.keys());
        loop.advanceMillis(500);
        first.set("mtu", "1400");
        loop.advanceMillis(500);
        var hashKey = first.map.get("maglev.hash_key");
        cluster.network.blockSending(1, true);
        TestCluster.Node late = cluster.add(2, TestCluster.keys());
        loop.advanceMillis(6_000);
        cluster.network.blockSending(1, false);
        loop.advanceMillis(2_000);
        assertEquals(1400, late.state().settings().mtuBytes());
        assertEquals(hashKey, late.map.get("maglev.hash_key"));
        cluster.assertAllEqual();
    }

    /** Backends that were disconnected together also return together. */
    @Test
    void batchesSlowStartSteps() {
        cluster.start();
        cluster.node(1).set("pool.web.slow_start_ms", "10000");
        loop.advanceMillis(200);
        for (int i = 20; i < 60; i++) {
            cluster.node(1).set("pool.web.backend.10.77.0." + i + ".weight", "1");
        }
        loop.advanceMillis(200);
        int rebuilds = rebuilds();
        loop.advanceMillis(1_000);
        assertEquals(rebuilds + 1, rebuilds());
        cluster.assertAllEqual();
    }

    private void joinAsBalancer(int nodeId, InternalGroupListener listener) {
        cluster.network.cpg(nodeId).join(JoinRequest.of(Balancer.GROUP), listener);
    }

    /** Joins an ordinary client, which is an observer. */
    private void joinAsClient(int nodeId, GroupListener listener) {
        cluster.network.cpg(nodeId).join(JoinRequest.of(Balancer.GROUP), listener);
    }

    private int rebuilds() {
        var report = cluster.node(1).installer.pools().get("web");
        return report == null ? 0 : (int) report.rebuilds();
    }
}
