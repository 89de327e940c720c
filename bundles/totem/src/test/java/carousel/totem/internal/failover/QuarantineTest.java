package carousel.totem.internal.failover;

import static carousel.totem.internal.failover.FailoverTest.assertBetween;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.FailoverSettings;
import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.QuarantinedNode.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the Q rules of totem-protocol 23. The simulator tests them with the real link layer. */
class QuarantineTest {
    private static List<Integer> quarantined(TestCluster cluster, int observer) {
        return cluster.node(observer).totem.failoverStatus().quarantined().stream()
                .map(QuarantinedNode::nodeId)
                .toList();
    }

    /** Cuts a node off until it is evicted, and reconnects it. */
    private static void flap(TestCluster cluster, int victim) {
        int size = cluster.node(1).ring.size();
        cluster.node(victim).isCut = true;
        cluster.millisUntilSize(1, size - 1);
        cluster.runMillis(1000);
        cluster.node(victim).isCut = false;
    }

    /** Returns three nodes of which the third has just been quarantined, with healthy links. */
    static TestCluster withQuarantinedNode(Integer... daemons) {
        TestCluster cluster = new TestCluster(3, daemons);
        flap(cluster, 3);
        assertBetween(0, 1500, cluster.millisUntilSize(1, 3));
        cluster.runMillis(500);
        flap(cluster, 3);
        cluster.runMillis(1000);
        assertEquals(List.of(1, 2), cluster.node(1).ring);
        return cluster;
    }

    /** Makes the paths of node 3 pass probes but no datagrams. */
    private static void block(TestCluster cluster, boolean isBlocked) {
        cluster.node(3).lossPercent = isBlocked ? 60 : 0;
        cluster.node(3).areDatagramsLost = isBlocked;
    }

    @Test
    void Q1_nodeLeavesWhenItsPathsHaveBlockedDeliveryForATokenTimeout() {
        TestCluster cluster = new TestCluster(3);

        block(cluster, true);

        assertBetween(3000, 4500, cluster.millisUntilSize(1, 2));
        cluster.runMillis(30_000);
        assertEquals(
                List.of(new QuarantinedNode(3, Reason.SLOW, 10_000)),
                cluster.node(1).totem.failoverStatus().quarantined());
        block(cluster, false);
        assertBetween(9800, 11_500, cluster.millisUntilSize(1, 3));
    }

    @Test
    void Q1_blockedPeriodsAreNotAddedUp() {
        TestCluster cluster = new TestCluster(3);
        cluster.node(1).rings.clear();
        cluster.node(3).lossPercent = 60;

        for (int i = 0; i < 10; i++) {
            cluster.node(3).areDatagramsLost = true;
            cluster.runMillis(2500);
            cluster.node(3).areDatagramsLost = false;
            cluster.runMillis(1000);
        }

        assertEquals(List.of(), cluster.node(1).rings);
    }

    @Test
    void Q1_lossyNodeStaysWhileAnotherMemberBlocksDelivery() {
        TestCluster cluster = new TestCluster(5);
        cluster.node(1).rings.clear();
        cluster.node(3).lossPercent = 40;

        cluster.node(5).isCut = true;
        cluster.runMillis(10_000);

        assertEquals(List.of(List.of(1, 2, 3, 4)), cluster.node(1).rings);
    }

    @Test
    void Q1_pausesOfTheMajorityDoNotRemoveTheRunningNode() {
        TestCluster cluster = new TestCluster(3);
        cluster.node(3).rings.clear();

        for (int i = 0; i < 5; i++) {
            cluster.node(1).isPaused = true;
            cluster.node(2).isPaused = true;
            cluster.runMillis(2500);
            cluster.node(1).isPaused = false;
            cluster.node(2).isPaused = false;
            cluster.runMillis(1000);
        }
        cluster.runMillis(15_000);

        assertEquals(List.of(), cluster.node(3).rings);
    }

    @Test
    void Q2_Q3_keepsAFlappingNodeOutForTheSameTimeAfterEachEviction() {
        TestCluster cluster = withQuarantinedNode();
        assertEquals(List.of(3), quarantined(cluster, 1));
        assertEquals(List.of(3), quarantined(cluster, 3));
        assertBetween(8500, 10_500, cluster.millisUntilSize(1, 3));
        cluster.runMillis(500);
        assertEquals(List.of(), quarantined(cluster, 1));

        flap(cluster, 3);

        assertBetween(9500, 11_500, cluster.millisUntilSize(1, 3));
    }

    /** At the shorter time, some nodes have not left the ring yet when the network returns. */
    @ParameterizedTest
    @ValueSource(ints = {3200, 5000})
    void Q2_outagesOfTheWholeNetworkCountForNoNode(int outageMillis) {
        TestCluster cluster = new TestCluster(3);

        for (int i = 0; i < 5; i++) {
            List.of(1, 2, 3).forEach(id -> cluster.node(id).isCut = true);
            cluster.runMillis(outageMillis);
            List.of(1, 2).forEach(id -> cluster.node(id).isCut = false);
            cluster.runMillis(2000);
            cluster.node(3).isCut = false;

            assertBetween(0, 1500, cluster.millisUntilSize(1, 3));
            cluster.runMillis(2000);
        }
    }

    @Test
    void Q2_plannedOutagesNeverCauseAQuarantine() {
        TestCluster cluster = new TestCluster(3);
        cluster.node(3).isCutPlanned = true;

        for (int i = 0; i < 4; i++) {
            flap(cluster, 3);
            assertBetween(0, 1500, cluster.millisUntilSize(1, 3));
            cluster.runMillis(500);
        }
    }

    @Test
    void Q2_ringWithADaemonQuarantinesNoNode() {
        TestCluster cluster = new TestCluster(3, 1);

        for (int i = 0; i < 3; i++) {
            flap(cluster, 3);
            assertBetween(0, 1500, cluster.millisUntilSize(1, 3));
            cluster.runMillis(500);
        }
    }

    @Test
    void Q2_flappingDaemonIsKeptOutOfARingOfCarouselNodes() {
        TestCluster cluster = withQuarantinedNode(3);

        assertEquals(List.of(3), quarantined(cluster, 2));
        assertBetween(8500, 15_000, cluster.millisUntilSize(1, 3));
    }

    @Test
    void Q3_restartEndsTheQuarantine() {
        TestCluster cluster = withQuarantinedNode();

        cluster.restart(3);

        assertBetween(0, 1500, cluster.millisUntilSize(1, 3));
    }

    @Test
    void Q4_quarantineEndsWhenAMajorityIsNotQuorate() {
        TestCluster cluster = withQuarantinedNode();

        cluster.node(1).totem.setQuorate(false);
        cluster.node(2).totem.setQuorate(false);

        assertBetween(0, 2000, cluster.millisUntilSize(1, 3));
    }

    @Test
    void Q5_quarantinedNodeReplacesAMemberThatLeavesWithoutLossOfQuorum() {
        TestCluster cluster = withQuarantinedNode();
        cluster.node(1).rings.clear();
        cluster.node(1).hasLostQuorum = false;

        cluster.node(2).totem.leave(() -> {});
        cluster.runMillis(5000);

        assertEquals(List.of(List.of(1, 3)), cluster.node(1).rings);
        assertFalse(cluster.node(1).hasLostQuorum);
    }

    @Test
    void Q5_quarantinedNodeReplacesAMemberThatFails() {
        TestCluster cluster = withQuarantinedNode();
        cluster.node(1).rings.clear();

        cluster.node(2).isCut = true;
        cluster.runMillis(5000);

        assertEquals(List.of(List.of(1, 3)), cluster.node(1).rings);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void Q6_administratorReleasesFromAnyNode(int where) {
        TestCluster cluster = withQuarantinedNode();

        assertFalse(cluster.node(where).totem.releaseQuarantine(2));
        assertTrue(cluster.node(where).totem.releaseQuarantine(3));

        assertBetween(0, 1500, cluster.millisUntilSize(1, 3));
    }

    @Test
    void disablingEndsAQuarantine() {
        TestCluster cluster = withQuarantinedNode();

        for (int id = 1; id <= 3; id++) {
            cluster.node(id).totem.setFailover(FailoverSettings.OFF);
        }

        assertBetween(0, 1500, cluster.millisUntilSize(1, 3));
        assertEquals(List.of(), quarantined(cluster, 1));
    }
}
