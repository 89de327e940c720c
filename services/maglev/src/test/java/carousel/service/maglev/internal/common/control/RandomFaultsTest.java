package carousel.service.maglev.internal.common.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.Seeds;
import carousel.itest.doubles.SimulatedGroup;
import carousel.service.maglev.internal.common.agreement.AgreedState;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.common.control.TestCluster.Node;
import carousel.service.maglev.internal.floating.FloatingHost.Ability;
import carousel.service.maglev.internal.floating.FloatingHost.Fitness;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs whole balancers while rings break with messages in flight, so that the sides of a partition receive different
 * last messages. {@code ./carousel explore balancers} runs it with new seeds.
 */
class RandomFaultsTest {
    private static final int SEEDS = 16;
    private static final int ROUNDS = 4;
    private static final int FAULTS_PER_ROUND = 40;
    private static final int QUORUM = 3;
    private static final String UNDISTURBED_KEY = "check.web.timeout_ms";

    @Test
    @Tag("long")
    void balancersOfEachPartitionAgreeAndRecover() {
        for (int seed : Seeds.range(0, SEEDS, 1121915052, 882478634)) {
            try {
                new Run(seed).play();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    /** Two balancers apply a change while the other three are outside the group, and so miss several rings. */
    @Test
    void laterChangeOfRejoinedMajoritySurvivesMerge() {
        new Run(0).rejoinAfterMissedRings();
    }

    /** The balancers of the majority restart during a partition, while their nodes stay in the ring. */
    @Test
    void laterChangeOfRestartedMajoritySurvivesMerge() {
        new Run(0).restartInPartition();
    }

    private static final class Run {
        private final Random random;
        private final TestCluster cluster;
        private final SimulatedGroup group;
        private final Map<Node, Long> epochs = new HashMap<>();

        /** Whether nodes restart or stay silent beyond the timeouts. Both can lose changes, but not the agreement. */
        private final boolean losesState;

        Run(int seed) {
            losesState = seed % 2 == 1;
            random = new Random(seed);
            cluster = new TestCluster(seed, pass -> {}); // The tables follow from the agreed state.
            cluster.quorum = QUORUM;
            group = cluster.network;
        }

        void play() {
            for (int id = 1; id <= TestCluster.MAX_NODES; id++) {
                start(id);
            }
            for (int round = 0; round < ROUNDS; round++) {
                for (int i = 0; i < FAULTS_PER_ROUND; i++) {
                    disturb(1 + random.nextInt(TestCluster.MAX_NODES));
                    for (int steps = random.nextInt(random.nextBoolean() ? 10 : 150); steps > 0; steps--) {
                        step();
                    }
                }
                cluster.nodes.keySet().forEach(id -> group.blockSending(id, false));
                pass(7_000);
                cluster.nodes.keySet().forEach(this::assertAgreesWithItsRing);
                assertChangeOfMajoritySurvivesMerge(300 + round);
            }
        }

        void rejoinAfterMissedRings() {
            for (int id = 1; id <= TestCluster.MAX_NODES; id++) {
                start(id);
            }
            pass(3_000);
            List.of(1, 2, 3).forEach(id -> group.endSessions(id, "it fell behind"));
            group.partition(Set.of(4));
            group.heal();
            settle();
            propose(cluster.node(4), "mtu", 1400);
            settle();
            assertEquals(Set.of(4, 5), agreed(cluster.node(5)).nodes());
            assertEquals("1400", agreed(cluster.node(5)).keys().get("mtu"));
            group.partition(Set.of(4, 5));
            pass(7_000);
            assertChangeOfMajoritySurvivesMerge(300);
        }

        void restartInPartition() {
            for (int id = 1; id <= TestCluster.MAX_NODES; id++) {
                start(id);
            }
            group.partition(Set.of(4));
            group.heal();
            pass(3_000);
            propose(cluster.node(4), "mtu", 1400);
            settle();
            group.partition(Set.of(4, 5));
            pass(3_000);
            List.of(1, 2, 3).forEach(id -> cluster.node(id).balancer.stop());
            settle();
            List.of(1, 2, 3).forEach(this::start);
            pass(7_000);
            assertChangeOfMajoritySurvivesMerge(300);
        }

        private void start(int id) {
            Map<String, String> keys = TestCluster.keys();
            keys.putAll(Map.of("tunnel.4", "10.99.0.4", "tunnel.5", "10.99.0.5"));
            keys.put("check.web.interval_ms", "3000");
            keys.putAll(Map.of("pool.web.slow_start_ms", "1000", "floating.web.preempt", "yes"));
            cluster.add(id, keys)
                    .balancer
                    .elector()
                    .abilityChanged(
                            new Ability(Map.of("web", new Fitness(1, 1, false)), new Presence(Set.of(), Map.of())));
        }

        private void disturb(int id) {
            Node node = cluster.node(id);
            switch (random.nextInt(losesState ? 17 : 14)) {
                case 0, 1, 2 ->
                    group.partition(
                            random.ints(3, 1, TestCluster.MAX_NODES + 1).boxed().collect(Collectors.toSet()));
                case 3, 4 -> group.heal();
                case 14 -> {
                    group.crash(id);
                    node.balancer.stop();
                    group.restart(id);
                    start(id);
                }
                case 6 -> group.endSessions(id, "it fell behind");
                case 15 -> group.blockSending(id, random.nextInt(3) == 0);
                case 8 -> {
                    node.unreachable.clear();
                    node.unreachable.add("10.77.0." + (11 + random.nextInt(3)));
                }
                case 16 -> cluster.loop.advanceMillis(random.nextInt(6_000));
                case 9 -> pass(random.nextInt(3_000));
                case 10 -> propose(node, "floating.web.priority." + id, 1 + random.nextInt(200));
                case 11, 12 -> propose(node, "pool.web.backend.10.77.0." + (20 + id) + ".weight", random.nextInt(9));
                default -> propose(node, "mtu", 1400 + random.nextInt(100));
            }
        }

        private void propose(Node node, String key, int value) {
            node.set(key, Integer.toString(value));
            cluster.loop.advanceMillis(100);
        }

        private boolean step() {
            boolean hasMoved = group.step();
            cluster.loop.run();
            for (Node node : cluster.nodes.values()) {
                long epoch = agreed(node).epoch();
                Long before = epochs.put(node, epoch);
                assertTrue(
                        losesState || before == null || before <= epoch,
                        () -> "the epoch fell from " + before + " to " + epoch);
            }
            return hasMoved;
        }

        private void pass(int millis) {
            for (int passed = 0; passed <= millis; passed += 250) {
                cluster.loop.advanceMillis(250);
                settle();
            }
        }

        private void settle() {
            for (int steps = 0; step(); steps++) {
                assertTrue(steps < 100_000, "the balancers do not stop sending");
            }
        }

        private void assertAgreesWithItsRing(int id) {
            List<Integer> ring = group.ring(id);
            Node node = cluster.node(id);
            Node first = cluster.node(ring.get(0));
            assertEquals(agreed(first), agreed(node));
            assertEquals(Set.copyOf(ring), agreed(node).nodes());
            long owners = ring.stream()
                    .filter(peer -> !cluster.node(peer).assignment.owned().isEmpty())
                    .count();
            assertEquals(ring.size() >= QUORUM ? 1 : 0, owners, "owners of the floating address");
            if (ring.size() >= QUORUM) {
                assertEquals(first.map.entries(""), node.map.entries(""));
            }
        }

        private void assertChangeOfMajoritySurvivesMerge(int value) {
            List<Integer> majority = cluster.nodes.keySet().stream()
                    .filter(id -> group.ring(id).size() >= QUORUM)
                    .toList();
            cluster.node(majority.get(0)).set(UNDISTURBED_KEY, Integer.toString(value));
            pass(500);
            group.heal();
            pass(3_000);
            cluster.nodes.keySet().forEach(this::assertAgreesWithItsRing);
            if (!losesState) {
                assertEquals(
                        Integer.toString(value), agreed(cluster.node(1)).keys().get(UNDISTURBED_KEY));
            }
        }

        private static AgreedState agreed(Node node) {
            return Objects.requireNonNull(node.balancer.agreed());
        }
    }
}
