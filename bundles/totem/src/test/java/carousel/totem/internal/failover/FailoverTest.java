package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.FailoverSettings;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.Totem;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.NodeFault;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.TotemSettings;
import carousel.api.totem.Votes.Rule;
import carousel.totem.internal.wire.Join;
import carousel.totem.internal.wire.MergeDetect;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the U rules of totem-protocol 22. The simulator tests them with the real link layer. */
class FailoverTest {
    static void assertBetween(long min, long max, long millis) {
        assertTrue(min <= millis && millis <= max, millis + " ms is not between " + min + " and " + max);
    }

    private static void send(TestCluster cluster, int sender) {
        ByteBuffer header = ByteBuffer.allocate(0);
        assertTrue(cluster.node(sender).totem.multicast(MessageGroup.EXECUTIVE, header, ByteBuffer.allocate(8)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void U2_U3_evictsAfterTheVictimHasLeftItsRing(int victim) {
        TestCluster cluster = new TestCluster(5);
        cluster.node(victim).isCut = true;

        assertBetween(3000, 4500, cluster.millisUntilSize(2, 4));

        assertEquals(List.of(victim), cluster.node(victim).ring);
        NodeFault fault = cluster.node(2).totem.failoverStatus().recentFaults().get(0);
        assertEquals(List.of(victim, NodeFault.Kind.UNRESPONSIVE), List.of(fault.nodeId(), fault.kind()));
        assertTrue(fault.evidence().contains("as confirmed by nodes"), fault.evidence());
    }

    /** Node 2 would adopt an accusation by node 1, and drop node 3 before that node has given up quorum. */
    @Test
    void U2_silenceOfANonMemberNeedsTheConfirmationOfAllCandidates() {
        TestCluster cluster = new TestCluster(3);
        cluster.node(1).isCut = true;
        cluster.runMillis(10_000);
        cluster.node(1).isCut = false;
        cluster.node(1).deafTo = 3;
        cluster.node(1).rings.clear();

        // Node 2 makes node 3 a candidate at node 1, and keeps reaching it.
        cluster.runMillis(4200);

        assertEquals(RingState.GATHER, cluster.node(1).totem.status().state());
        assertEquals(List.of(), cluster.node(1).rings);
    }

    @Test
    void U2_evictsNodesThatFailTogetherInOneChange() {
        TestCluster cluster = new TestCluster(5);
        cluster.node(1).rings.clear();
        cluster.node(4).isCut = true;
        cluster.runMillis(1000);
        cluster.node(5).isCut = true;
        cluster.runMillis(5000);

        assertEquals(List.of(List.of(1, 2, 3)), cluster.node(1).rings);
    }

    @Test
    void U2_repeatedPausesBelowTheTokenTimeoutChangeNothing() {
        TestCluster cluster = new TestCluster(5);
        cluster.node(1).rings.clear();
        for (int i = 0; i < 6; i++) {
            cluster.node(5).isPaused = true;
            cluster.runMillis(2950);
            cluster.node(5).isPaused = false;
            cluster.runMillis(500);
        }

        assertEquals(List.of(), cluster.node(1).rings);
    }

    @Test
    void U2_honoursTheLongerEvictionTimeOfTheVictim() {
        TestCluster cluster = new TestCluster(3);
        FailoverSettings usual = FailoverSettings.defaults(3000, List.of(1, 2, 3));
        cluster.node(3).totem.setFailover(new FailoverSettings(true, 3000, 6000, 0, usual.votes(), 3));
        cluster.runMillis(500);
        cluster.node(3).isPaused = true;

        assertBetween(6000, 6600, cluster.millisUntilSize(1, 2));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void U1_ringWithADaemonEvictsOnCorosyncsSchedule(int victim) {
        TestCluster cluster = new TestCluster(3, 3);
        FailoverStatus status = cluster.node(1).totem.failoverStatus();
        assertEquals(FailoverStatus.Mode.MIXED, status.mode());
        assertEquals(List.of(3), status.legacyMembers());
        cluster.node(victim).isCut = true;

        assertBetween(3650 + 4380 - 700, 3650 + 4380 + 200, cluster.millisUntilSize(1, 2));
    }

    @Test
    void U2_givesANewCandidateTimeToRespond() {
        TestCluster cluster = new TestCluster(3);
        cluster.node(3).isCut = true;
        cluster.runMillis(10_000);
        ByteBuffer join = ByteBuffer.allocate(Join.length(3, 0)).order(ByteOrder.LITTLE_ENDIAN);
        Join.put(join, 0, 2, 2, cluster.node(2).totem.status().ring().sequence(), 3, 0);
        join.position(Join.procList(0)).putInt(1).putInt(2).putInt(3).clear();
        cluster.node(1).rings.clear();

        cluster.node(1).totem.received(2, join);

        assertBetween(
                3000, 3500, cluster.millisUntil(() -> !cluster.node(1).rings.isEmpty()));
    }

    @Test
    void leavesWithinTwoSecondsWhileALongTokenTimeoutRuns() {
        TestCluster cluster = new TestCluster(2, 1, 2);
        Totem totem = cluster.node(1).totem;
        totem.update(TotemSettings.defaults(1, 60_000));
        cluster.node(2).totem.update(TotemSettings.defaults(2, 60_000));
        cluster.runMillis(5000);
        cluster.node(2).isCut = true;
        send(cluster, 1); // If this node holds the token, it sends this message and then loses the token.
        cluster.runMillis(1000);
        send(cluster, 1);
        AtomicBoolean hasLeft = new AtomicBoolean();

        totem.leave(() -> hasLeft.set(true));

        assertBetween(1900, 2100, cluster.millisUntil(hasLeft::get));
    }

    @Test
    void U8_ignoresOtherRingsUntilAllMembersHaveInstalledTheRing() {
        TestCluster cluster = new TestCluster(4);
        Totem totem = cluster.node(1).totem;
        ByteBuffer foreign = ByteBuffer.allocate(MergeDetect.LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        MergeDetect.put(foreign, 0, 4, new RingId(4, 1000));
        cluster.node(4).totem.leave(() -> {});
        cluster.millisUntilSize(1, 3);

        totem.received(4, foreign.duplicate().order(ByteOrder.LITTLE_ENDIAN));
        assertEquals(RingState.OPERATIONAL, totem.status().state());

        cluster.runMillis(20);
        totem.received(4, foreign);
        assertEquals(RingState.GATHER, totem.status().state());
    }

    @Test
    void U2_sideThatNeedsATieBreakerWaitsForCorosyncsTimeouts() {
        TestCluster cluster = new TestCluster(4);
        cluster.setRule(Rule.TIE_BREAKER);
        cluster.node(3).isCut = true;
        cluster.node(4).isCut = true;

        assertBetween(4300 + 5160 - 700, 4300 + 5160 + 200, cluster.millisUntilSize(1, 2));
    }

    @Test
    void U1_clearMajorityWithAQuorumDeviceWaitsForCorosyncsTimeouts() {
        TestCluster cluster = new TestCluster(3);
        cluster.setRule(Rule.DEVICE);
        assertEquals(
                FailoverStatus.Mode.COROSYNC,
                cluster.node(1).totem.failoverStatus().mode());

        cluster.node(3).isCut = true;

        assertBetween(3650 + 4380 - 700, 3650 + 4380 + 200, cluster.millisUntilSize(1, 2));
    }

    @Test
    void U3_eachNodeOfAMinorityLeavesTheOldRing() {
        TestCluster cluster = new TestCluster(5);

        List.of(1, 2, 3).forEach(id -> cluster.node(id).isCut = true);

        assertBetween(
                3000,
                3400,
                cluster.millisUntil(() ->
                        cluster.node(4).ring.size() < 5 && cluster.node(5).ring.size() < 5));
        assertBetween(0, 1000, cluster.millisUntil(() -> cluster.node(4).ring.equals(List.of(4, 5))));
    }

    private static void awaitConsensusTimeouts(TestCluster cluster, long count) {
        Totem totem = cluster.node(1).totem;
        cluster.millisUntil(() -> totem.statistics().getOrDefault(RingCounter.CONSENSUS_TIMEOUTS, 0L) == count);
        cluster.runMillis(500);
    }

    @Test
    void U10_roundsThatOneMemberHasMissedDoNotCountAgainstAnother() {
        TestCluster cluster = new TestCluster(4);
        cluster.node(1).rings.clear();
        cluster.node(3).areDatagramsLost = true;
        awaitConsensusTimeouts(cluster, 1);
        cluster.node(4).areDatagramsLost = true;
        awaitConsensusTimeouts(cluster, 2);
        cluster.node(3).areDatagramsLost = false;
        awaitConsensusTimeouts(cluster, 3);

        cluster.node(4).areDatagramsLost = false;

        cluster.millisUntil(() -> !cluster.node(1).rings.isEmpty());
        assertEquals(List.of(List.of(1, 2, 3, 4)), cluster.node(1).rings);
    }

    @Test
    void U10_roundThatEndsInAShortPauseOfTheMemberDoesNotCount() {
        TestCluster cluster = new TestCluster(3);
        cluster.node(1).rings.clear();
        cluster.node(3).areDatagramsLost = true;
        awaitConsensusTimeouts(cluster, 2);
        cluster.runMillis(2000);

        cluster.node(3).isPaused = true;
        awaitConsensusTimeouts(cluster, 3);
        cluster.node(3).isPaused = false;

        cluster.runMillis(3000);
        assertEquals(List.of(), cluster.node(1).rings);
        assertBetween(500, 5500, cluster.millisUntilSize(1, 2));
    }

    @Test
    void U10_roundInWhichThisNodeHasPausedDoesNotCount() {
        TestCluster cluster = new TestCluster(2);
        cluster.node(1).rings.clear();
        cluster.node(2).areDatagramsLost = true;
        awaitConsensusTimeouts(cluster, 2);

        cluster.node(1).isPaused = true;
        cluster.runMillis(1000);
        cluster.node(1).isPaused = false;
        awaitConsensusTimeouts(cluster, 3);

        assertEquals(List.of(), cluster.node(1).rings);
    }

    /** Such a ring has no lease, so the node is quorate until it installs another ring. */
    @Test
    void U10_isolatedNodeLeavesARingWithADaemonAtTheEvictionTime() {
        TestCluster cluster = new TestCluster(3, 3);
        cluster.makeTolerant(1, 2);
        cluster.runMillis(1000);

        cluster.node(1).isCut = true;

        assertBetween(3650 + 4380, 3650 + 4380 + 400, cluster.millisUntilSize(1, 1));
    }
}
