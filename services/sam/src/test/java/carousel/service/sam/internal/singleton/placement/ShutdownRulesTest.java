package carousel.service.sam.internal.singleton.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that clean shutdowns kill no instance, although they take quorum with them. */
class ShutdownRulesTest {
    private static final int STEP_MILLIS = 50;

    private SimulatedCluster cluster = start(3, new Random(1));

    private static SimulatedCluster start(int size, Random random) {
        SimulatedCluster started = new SimulatedCluster(size, random);
        started.partition(IntStream.generate(() -> 1).limit(size).toArray());
        started.advance(SimulatedCluster.SETTLE_MILLIS);
        assertEquals(1, started.owners("web").size());
        started.hurriedStops.clear();
        return started;
    }

    @Test
    void noOrderOfShutdownsShortensAStop() {
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            int size = 3 + random.nextInt(3);
            cluster = start(size, random);
            List<Integer> order =
                    new ArrayList<>(IntStream.rangeClosed(1, size).boxed().toList());
            Collections.shuffle(order, random);
            Map<Integer, Integer> beginSteps = new HashMap<>();
            int step = 0;
            for (int nodeId : order.subList(random.nextInt(2), size)) {
                beginSteps.put(nodeId, step);
                step += random.nextBoolean() ? random.nextInt(4) : random.nextInt(100);
            }
            shutDown(size, beginSteps, random, "seed " + seed);
            assertEquals(List.of(), cluster.hurriedStops, "seed " + seed);
        }
    }

    /** Lets each node leave the group when it may, and the ring up to a second later. */
    private void shutDown(int size, Map<Integer, Integer> beginSteps, Random random, String run) {
        int[] sides = IntStream.generate(() -> 1).limit(size).toArray();
        Map<Integer, Integer> endSteps = new HashMap<>();
        for (int step = 0; Arrays.stream(sides).sum() > size - beginSteps.size(); step++) {
            assertTrue(step < 2000, run + ": a shutdown does not end");
            for (int nodeId : beginSteps.keySet()) {
                SimulatedCluster.Node node = cluster.node(nodeId);
                if (step == beginSteps.getOrDefault(nodeId, -1)) {
                    node.beginShutdown();
                } else if (!endSteps.containsKey(nodeId) && node.placement().isHandedOver()) {
                    node.setJoined(false);
                    endSteps.put(nodeId, step + 1 + random.nextInt(20));
                } else if (step == endSteps.getOrDefault(nodeId, -1)) {
                    sides[nodeId - 1] = 0;
                    cluster.partition(sides);
                    if (2 * Arrays.stream(sides).sum() <= size) {
                        assertEquals(List.of(), cluster.owners("web"), run + ": an instance runs without quorum");
                    }
                }
            }
            cluster.advance(STEP_MILLIS);
        }
        cluster.advance(SimulatedCluster.SETTLE_MILLIS);
    }

    @Test
    void shutdownThatLeavesQuorumStopsNothingElsewhere() {
        int owner = cluster.owners("web").get(0);
        SimulatedCluster.Node spare = cluster.node(owner % 3 + 1);
        spare.beginShutdown();
        cluster.advance(1000);
        assertTrue(spare.placement().isHandedOver());
        cluster.advance(SimulatedCluster.SETTLE_MILLIS);
        assertEquals(List.of(owner), cluster.owners("web"));
    }

    @Test
    void nodeThatTakesQuorumWaitsForAnApplicationThatNeedsIt() {
        cluster.partition(1, 1, 0);
        cluster.advance(SimulatedCluster.SETTLE_MILLIS);
        Placement other = cluster.node(1).placement();
        other.setFacts(new LocalFacts(Set.of(), true, 90_000));
        other.resend();
        cluster.node(2).beginShutdown();
        cluster.advance(SimulatedCluster.SETTLE_MILLIS);
        assertFalse(other.reasonForEndOfQuorum().isEmpty());
        assertFalse(cluster.node(2).placement().isHandedOver());
        assertEquals(90_000, cluster.node(2).placement().awaitedStopMillis());
        other.setFacts(LocalFacts.NONE);
        other.resend();
        cluster.advance(500);
        assertTrue(cluster.node(2).placement().isHandedOver());
    }

    @Test
    void singletonReturnsIfANodeThatTookQuorumNeverLeavesTheRing() {
        cluster.partition(1, 1, 0);
        cluster.advance(SimulatedCluster.SETTLE_MILLIS);
        cluster.node(2).beginShutdown();
        cluster.advance(SimulatedCluster.SETTLE_MILLIS);
        cluster.node(2).setJoined(false);
        cluster.advance(Departures.MAX_LINGER_MILLIS - 1000);
        assertEquals(List.of(), cluster.owners("web"));
        cluster.advance(3000);
        assertEquals(List.of(1), cluster.owners("web"));
    }

    @Test
    void stopOfTheClusterMovesNothingAndKeepsTheNodesUntilItsEnd() {
        cluster.node(2).placement().setStopsCluster(true);
        cluster.advance(200);
        assertTrue(cluster.node(3).placement().isShutdownRequested());
        assertFalse(cluster.node(2).placement().isShutdownRequested());
        cluster.node(3).beginShutdown();
        cluster.advance(SimulatedCluster.SETTLE_MILLIS);
        assertEquals(List.of(), cluster.owners("web"));
        assertEquals(List.of(), cluster.hurriedStops);
        assertFalse(cluster.node(3).placement().isHandedOver());
        cluster.node(2).beginShutdown();
        cluster.node(2).placement().setStopsCluster(false);
        cluster.advance(1000);
        assertTrue(cluster.node(3).placement().isHandedOver());
    }
}
