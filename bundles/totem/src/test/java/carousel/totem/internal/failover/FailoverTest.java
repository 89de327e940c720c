package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.FailoverSettings;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.MessageGroup;
import carousel.api.totem.NodeFault;
import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.QuarantinedNode.Reason;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.Totem;
import carousel.api.totem.TotemSettings;
import carousel.totem.internal.wire.Join;
import carousel.totem.internal.wire.MergeDetect;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the U and Q rules of totem-protocol 22 and 23. The simulator tests them with the real link layer. */
class FailoverTest {
    private static void assertBetween(long min, long max, long millis) {
        assertTrue(min <= millis && millis <= max, millis + " ms is not between " + min + " and " + max);
    }

    private static List<Integer> quarantined(TestCluster cluster, int observer) {
        return cluster.node(observer).totem.failoverStatus().quarantined().stream()
                .map(QuarantinedNode::nodeId)
                .toList();
    }

    private static void send(TestCluster cluster, int sender) {
        ByteBuffer header = ByteBuffer.allocate(0);
        assertTrue(cluster.node(sender).totem.multicast(MessageGroup.EXECUTIVE, header, ByteBuffer.allocate(8)));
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
    private static TestCluster withQuarantinedNode(Integer... daemons) {
        TestCluster cluster = new TestCluster(3, daemons);
        flap(cluster, 3);
        assertBetween(0, 1500, cluster.millisUntilSize(1, 3));
        cluster.runMillis(500);
        flap(cluster, 3);
        cluster.runMillis(1000);
        assertEquals(List.of(1, 2), cluster.node(1).ring);
        return cluster;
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

    /** Returns how long node 1 takes to evict node 2, which is cut off just after it has passed the token to node 3. */
    private static long evictionMillisAfterMessages(int earlierMessages) {
        TestCluster cluster = new TestCluster(3);
        List.of(1, 2, 3).forEach(id -> cluster.node(id).totem.setTokenParking(true));
        cluster.runMillis(3000);
        send(cluster, 2); // the token now waits at node 2
        cluster.runMillis(3000);
        for (int i = 0; i < earlierMessages; i++) {
            send(cluster, 2);
            cluster.runMillis(50);
        }
        send(cluster, 3);
        cluster.runMillis(2);
        cluster.node(2).isCut = true;
        return cluster.millisUntilSize(1, 2);
    }

    /** After an idle period, the victim has seen no message, so it starts to probe only after the long idle limit. */
    @Test
    void U9_onlySteadyTrafficShortensTheEviction() {
        assertBetween(3000 + 714, 4000, evictionMillisAfterMessages(0));
        assertBetween(3000 + 300, 3500, evictionMillisAfterMessages(20));
    }

    /** Without parking, the token makes about 30 empty rotations after each message. */
    @Test
    void U9_emptyRotationsBetweenMessagesDoNotDelayTheEviction() {
        TestCluster cluster = new TestCluster(3);
        List.of(1, 2, 3).forEach(id -> cluster.node(id).totem.setTokenParking(false));
        for (int i = 0; i < 20; i++) {
            send(cluster, 2);
            cluster.runMillis(50);
        }
        cluster.node(3).isCut = true;

        assertBetween(3000 + 300, 3500, cluster.millisUntilSize(1, 2));
        assertEquals(List.of(3), cluster.node(3).ring);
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

    /** Nodes 4 and 5 are cut off. Node 5 withdraws while node 4 is in RECOVERY for a ring of these two. */
    @Test
    void U3_isolatedNodeDoesNotWaitForARingWhoseMemberHasWithdrawn() {
        TestCluster cluster = new TestCluster(5);
        List.of(1, 2, 3).forEach(id -> cluster.node(id).isCut = true);
        cluster.millisUntil(() -> cluster.node(4).totem.status().state() == RingState.RECOVERY);
        cluster.node(5).areDatagramsLost = true;
        long sequence = cluster.node(4).totem.status().ring().sequence() + 100;
        cluster.node(5).forcedNote = new RingNote(
                        true, false, false, false, false, false, sequence, 3000, null, 0, List.of(), List.of())
                .encode();

        assertBetween(0, 1000, cluster.millisUntilSize(4, 1));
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

        assertBetween(6000, 6500, cluster.millisUntilSize(1, 2));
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
    void leavesWithinTenSecondsWhileALongTokenTimeoutRuns() {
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

        assertBetween(9900, 10_100, cluster.millisUntil(hasLeft::get));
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
    void Q1_Q3_quarantinesAFlappingNodeAndDoublesTheTime() {
        TestCluster cluster = withQuarantinedNode();
        assertEquals(List.of(3), quarantined(cluster, 1));
        assertEquals(List.of(3), quarantined(cluster, 3));
        assertBetween(8500, 10_500, cluster.millisUntilSize(1, 3));
        cluster.runMillis(500);
        assertEquals(List.of(), quarantined(cluster, 1));

        flap(cluster, 3);

        assertBetween(19_500, 21_500, cluster.millisUntilSize(1, 3));
    }

    @Test
    void Q2_slowNodeStaysOutUntilItIsFastAgain() {
        TestCluster cluster = new TestCluster(3);
        cluster.node(3).roundTripMillis = 900;
        assertBetween(4400, 5000, cluster.millisUntilSize(1, 2));
        cluster.runMillis(30_000);
        assertEquals(
                Reason.SLOW,
                cluster.node(1).totem.failoverStatus().quarantined().get(0).reason());

        cluster.node(3).roundTripMillis = 0;

        assertBetween(9900, 11_500, cluster.millisUntilSize(1, 3));
    }

    @Test
    void Q2_uniformlySlowNetworkQuarantinesNoNode() {
        TestCluster cluster = new TestCluster(3);
        cluster.node(1).rings.clear();
        for (int id = 1; id <= 3; id++) {
            cluster.node(id).roundTripMillis = 450;
        }
        cluster.runMillis(20_000);

        assertEquals(List.of(), cluster.node(1).rings);
    }

    @Test
    void Q4_quarantinedNodeReplacesAMemberThatLeavesWithoutLossOfQuorum() {
        TestCluster cluster = withQuarantinedNode();
        cluster.node(1).rings.clear();

        cluster.node(2).totem.leave(() -> {});
        cluster.runMillis(1000);

        assertEquals(List.of(List.of(1, 3)), cluster.node(1).rings);
    }

    @Test
    void Q4_quarantinedNodeReplacesAMemberThatFailsWithoutLossOfQuorum() {
        TestCluster cluster = withQuarantinedNode();
        cluster.node(1).rings.clear();

        cluster.node(2).isCut = true;
        cluster.runMillis(5000);

        assertEquals(List.of(List.of(1, 3)), cluster.node(1).rings);
    }

    @Test
    void Q4_quarantineEndsWhenAMajorityIsNotQuorate() {
        TestCluster cluster = withQuarantinedNode();

        cluster.node(1).totem.setQuorate(false);
        cluster.node(2).totem.setQuorate(false);

        assertBetween(0, 2000, cluster.millisUntilSize(1, 3));
    }

    @Test
    void Q4_flappingNodeStaysWithDaemonsThatHaveNoVoteToSpare() {
        TestCluster cluster = new TestCluster(3, 1, 2);
        for (int i = 0; i < 3; i++) {
            flap(cluster, 3);
            assertEquals(List.of(), quarantined(cluster, 3));
            assertBetween(0, 1500, cluster.millisUntilSize(1, 3));
            cluster.runMillis(500);
        }
    }

    /** In the larger cluster, the slow node is quarantined until the first daemon stops. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void Q4_stoppingDaemonsKeepsQuorumWhileTheLinksAreStillBad(int size) {
        TestCluster cluster =
                new TestCluster(size, IntStream.range(1, size).boxed().toArray(Integer[]::new));
        cluster.node(size).roundTripMillis = 900;
        cluster.runMillis(10_000);
        assertEquals(size == 3 ? List.of() : List.of(5), quarantined(cluster, size));
        cluster.node(1).rings.clear();

        for (int daemon = 2; daemon <= size / 2 + 1; daemon++) {
            cluster.node(daemon).totem.leave(() -> {});
            cluster.runMillis(100);
            cluster.node(daemon).isCut = true;
            cluster.runMillis(1000);
        }

        List<List<Integer>> rings = cluster.node(1).rings;
        assertEquals(size / 2 + 1, rings.stream().mapToInt(List::size).min().orElseThrow(), rings.toString());
    }

    @Test
    void Q4_nodeStaysOutWhileTheDaemonsHaveAVoteToSpare() {
        TestCluster cluster = new TestCluster(5, 1, 2, 3, 4);
        cluster.node(5).roundTripMillis = 900;
        cluster.millisUntilSize(1, 4);
        cluster.node(5).roundTripMillis = 0;

        assertBetween(9900, 11_500, cluster.millisUntilSize(1, 5));
    }

    @Test
    void Q4_leavingNodeMakesADaemonWaitForTheQuarantinedNode() {
        TestCluster cluster = withQuarantinedNode(1);
        cluster.node(1).rings.clear();

        cluster.node(2).totem.leave(() -> {});
        cluster.runMillis(1000);

        assertEquals(List.of(List.of(1, 3)), cluster.node(1).rings);
    }

    @Test
    void Q7_outdatedReportsDoNotMakeAPausedDaemonLookReachable() {
        TestCluster cluster = new TestCluster(3, 3);
        cluster.node(1).rings.clear();
        cluster.node(2).areReportsLost = true;
        cluster.node(3).isPaused = true;
        cluster.runMillis(2900);
        cluster.node(3).isPaused = false;
        cluster.runMillis(10_000);

        assertEquals(List.of(), cluster.node(1).rings);
    }

    /** The shorter outage would count as an interrupted path, and the longer one causes an eviction. */
    @ParameterizedTest
    @ValueSource(ints = {2000, 5000})
    void Q8_plannedOutagesNeverCauseAQuarantine(int outageMillis) {
        TestCluster cluster = new TestCluster(3);
        cluster.node(3).isCutPlanned = true;
        for (int i = 0; i < 8; i++) {
            cluster.node(3).isCut = true;
            cluster.runMillis(outageMillis);
            cluster.node(3).isCut = false;
            cluster.runMillis(1500);
            assertEquals(List.of(1, 2, 3), cluster.node(1).ring);
        }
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
    void Q7_evictsALossyDaemonOnCorosyncsScheduleUntilItIsReleased() {
        TestCluster cluster = new TestCluster(3, 3);
        cluster.node(3).lossPercent = 50;
        assertBetween(3650 + 4380, 10_000, cluster.millisUntilSize(1, 2));
        cluster.runMillis(30_000);
        assertEquals(List.of(3), cluster.node(3).ring);
        assertEquals(List.of(3), quarantined(cluster, 2));

        assertTrue(cluster.node(2).totem.releaseQuarantine(3));

        assertBetween(0, 6000, cluster.millisUntilSize(1, 3));
    }

    @Test
    void Q7_lossyNodeDoesNotBlameADaemon() {
        TestCluster cluster = new TestCluster(3, 3);
        cluster.node(2).lossPercent = 50;
        cluster.runMillis(15_000);

        assertEquals(List.of(1, 3), cluster.node(1).ring);
    }

    @Test
    void disablingEndsAQuarantine() {
        TestCluster cluster = withQuarantinedNode();
        for (int id = 1; id <= 3; id++) {
            cluster.node(id).totem.setFailover(FailoverSettings.OFF);
        }

        assertBetween(0, 1500, cluster.millisUntilSize(1, 3));
        assertEquals(
                FailoverStatus.Mode.COROSYNC,
                cluster.node(1).totem.failoverStatus().mode());
    }

    @Test
    void disablingReconnectsADaemonThatIsBeingExcluded() {
        TestCluster cluster = new TestCluster(3, 3);
        cluster.node(3).lossPercent = 50;
        cluster.millisUntil(() -> quarantined(cluster, 1).equals(List.of(3)));
        cluster.node(1).totem.setFailover(FailoverSettings.OFF);
        cluster.node(2).totem.setFailover(FailoverSettings.OFF);
        cluster.runMillis(30_000);

        assertEquals(List.of(1, 2, 3), cluster.node(1).ring);
        assertFalse(cluster.node(1).totem.releaseQuarantine(3));
    }

    @Test
    void Q2_pausesOfTheMajorityDoNotQuarantineTheRunningNode() {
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
    void Q2_uniformLossAmongDaemonsQuarantinesNoNode() {
        TestCluster cluster = new TestCluster(5, 1, 2, 3);
        cluster.node(1).rings.clear();
        for (int id = 1; id <= 5; id++) {
            cluster.node(id).lossPercent = 40;
        }
        cluster.runMillis(20_000);

        assertEquals(List.of(), cluster.node(1).rings);
    }

    @Test
    void U2_sideThatNeedsATieBreakerWaitsForCorosyncsTimeouts() {
        TestCluster cluster = new TestCluster(4);
        FailoverSettings usual = FailoverSettings.defaults(3000, List.of(1, 2, 3, 4));
        for (int id = 1; id <= 4; id++) {
            cluster.node(id).totem.setFailover(new FailoverSettings(true, 3000, 3000, 0, usual.votes(), 4, true));
        }
        cluster.node(3).isCut = true;
        cluster.node(4).isCut = true;

        assertBetween(4300 + 5160 - 700, 4300 + 5160 + 200, cluster.millisUntilSize(1, 2));
    }
}
