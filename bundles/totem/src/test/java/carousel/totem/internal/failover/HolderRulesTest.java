package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.knet.PeerKind;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.api.totem.Votes.Rule;
import carousel.totem.internal.failover.LeaseNode.Pong;
import carousel.totem.internal.wire.CommitToken;
import carousel.totem.internal.wire.RingIdField;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on its own each rule of totem-protocol 25 for the node that holds a lease. A promise of 1100 ms counts 900 ms. */
class HolderRulesTest {
    private final LeaseNode node = LeaseNode.inRing(3);

    @Test
    void O2_promiseCountsFromThePingAndNotFromThePong() {
        node.read(2, 400, new Pong(0, 1100, 10, 10));

        assertEquals(500, node.leaseMillis());
    }

    @ParameterizedTest
    @ValueSource(ints = {110, 1100, 4583})
    void O2_leaseOnASlowClockEndsBeforeThePromiseOnAFastOne(int promisedMillis) {
        node.promisedBy(2, promisedMillis);

        assertEquals(promisedMillis * 90 / 110, node.leaseMillis());
    }

    @Test
    void O2_leaseIsNoLongerThanTheOneThatThisNodePublishes() {
        node.promisedBy(2, 60_000);

        assertEquals(3750, node.leaseMillis());
        assertEquals(4584, node.lease.times().leaseMillis());
    }

    @ParameterizedTest
    @CsvSource({"10, 10, 900", "6, 14, 900", "11, 14, 0", "6, 9, 0"})
    void O2_promiseMustNameTheInstalledRing(long firstRing, long lastRing, long leaseMillis) {
        node.read(2, 0, new Pong(0, 1100, firstRing, lastRing));

        assertEquals(leaseMillis, node.leaseMillis());
    }

    @Test
    void O2_promiseMustComeFromAMember() {
        node.install(14, 1, 2);

        node.promisedBy(3, 1100);

        assertEquals(0, node.leaseMillis());
    }

    @ParameterizedTest
    @CsvSource({"-1, 0", "100, 800", "101, 0"})
    void O2_pingMustComeFromThisProcess(long pingAgeMillis, long leaseMillis) {
        LeaseNode restarted = new LeaseNode(3);
        restarted.install(10, 1, 2, 3);
        restarted.loop.sleepMillis(100);

        restarted.read(2, pingAgeMillis, new Pong(0, 1100, 10, 10));

        assertEquals(leaseMillis, restarted.leaseMillis());
        assertEquals("", restarted.failure);
    }

    @Test
    void O2_promiseIsKeptAfterALatePongAndAfterItsGiverHasLeft() {
        node.promisedBy(2, 2200);

        node.read(2, 1000, new Pong(0, 2200, 10, 10));
        node.install(14, 1, 3);

        assertEquals(1800, node.leaseMillis());
    }

    @ParameterizedTest
    @CsvSource({"1100 1100, 0", "1100 3300 2200, 900", "3300 1100 2200 4400, 1800", "4400 1100 3300 2200, 1800"})
    void O3_leaseLastsAsLongAsThePromisesOfAMajority(String promises, long leaseMillis) {
        LeaseNode ofSeven = LeaseNode.inRing(7);
        int id = 7;
        for (String millis : promises.split(" ", -1)) {
            ofSeven.promisedBy(id--, Integer.parseInt(millis));
        }

        assertEquals(leaseMillis, ofSeven.leaseMillis());
    }

    @Test
    void O3_renewalsOfOnePeerCountOnce() {
        LeaseNode ofFive = LeaseNode.inRing(5);

        ofFive.promisedBy(2, 1100);
        ofFive.promisedBy(2, 2200);

        assertEquals(0, ofFive.leaseMillis());
    }

    @Test
    void O3_nodeWithoutPromisesHasNoLeaseOnANegativeClock() {
        LeaseNode early = new LeaseNode(3, -100_000);

        early.install(10, 1);

        assertEquals(List.of(0L, ""), List.of(early.leaseMillis(), early.failure));
    }

    @Test
    void O3_promiseThatDoesNotChangeTheLeaseIsNotPublished() {
        node.promisedBy(2, 2200);
        Lease published = node.lease;

        node.promisedBy(3, 1100);

        assertSame(published, node.lease);
    }

    @Test
    void O3_ownMajorityNeedsNoPromise() {
        node.setVotes(Rule.MAJORITY, 3);
        node.keeper.settingsChanged();

        node.loop.sleepMillis(1_000_000);

        assertTrue(node.lease.isRequired() && node.covers(10));
    }

    /** Lets a lease of ring 10 end, and installs ring 14. */
    private void makeGap() {
        node.promisedBy(2, 1100);
        node.loop.sleepMillis(900);
        assertFalse(node.covers(10));
        node.install(14, 1, 2, 3);
    }

    @Test
    void O3_leaseAfterAGapCoversNoOlderRing() {
        makeGap();

        node.read(2, 0, new Pong(0, 1100, 14, 14));

        assertEquals(List.of(false, true), List.of(node.covers(10), node.covers(14)));
    }

    @Test
    void O3_leaseWithoutAGapStillCoversTheOlderRing() {
        node.promisedBy(2, 1100);
        node.install(14, 1, 2, 3);

        node.read(3, 0, new Pong(0, 2200, 14, 14));
        assertTrue(node.covers(10));

        node.loop.sleepMillis(1800);
        node.install(18, 1, 2, 3);
        node.read(3, 0, new Pong(0, 2200, 14, 18));
        assertTrue(node.covers(10));
    }

    @Test
    void O3_leaseThatOnlyNewVotesMakeCoversNoOlderRing() {
        makeGap();

        node.setVotes(Rule.MAJORITY, 3);
        node.keeper.settingsChanged();

        assertEquals(List.of(false, true), List.of(node.covers(10), node.covers(14)));
    }

    @Test
    void O6_nodeHasNoLeaseFromItsLeaveMessageUntilItsNextRing() {
        node.promisedBy(2, 3300);

        node.keeper.giveUp();
        assertFalse(node.covers(10));
        node.promisedBy(3, 3300);
        node.install(14, 1, 2, 3);
        assertEquals(0, node.leaseMillis());

        node.promisedBy(2, 1100);
        assertEquals(List.of(false, true), List.of(node.covers(10), node.covers(14)));
    }

    @Test
    void O6_leaveMessageAlsoEndsTheLeaseOfAnOwnMajority() {
        node.setVotes(Rule.MAJORITY, 3);

        node.keeper.giveUp();

        assertFalse(node.covers(10));
    }

    @Test
    void O6_ringWithoutAMajorityDiscardsAllPromises() {
        node.promisedBy(2, 3300);
        assertFalse(node.keeper.hasDiscarded());

        node.install(14, 1);
        assertTrue(node.keeper.hasDiscarded());
        assertEquals(0, node.leaseMillis());

        node.install(18, 1, 2);
        node.promisedBy(2, 1100);
        assertEquals(List.of(false, true), List.of(node.covers(10), node.covers(18)));
    }

    /** Returns the peers that the node pings for an event a millisecond from now. */
    private List<Integer> pingsAt(Runnable event) {
        node.loop.sleepMillis(1);
        node.pings.clear();
        event.run();
        return List.copyOf(node.pings);
    }

    @Test
    void O7_nodePingsJustEnoughMembersInTurnAfterEachEvent() {
        assertEquals(List.of(3), node.pings);
        assertEquals(List.of(2), pingsAt(node.keeper::heartbeat));
        assertEquals(List.of(3), pingsAt(node.keeper::settingsChanged));
    }

    @Test
    void O7_leaseIsRenewedOnlyWhenItNeedsThatToOutlastAnInterruption() {
        node.promisedBy(3, 60_000);
        node.loop.sleepMillis(3750 - 3250 - 2);

        assertEquals(List.of(), pingsAt(node.keeper::heartbeat));
        assertEquals(List.of(2), pingsAt(node.keeper::heartbeat));
    }

    @Test
    void O7_answeredPingCountsAsTheTurnOfItsPeer() {
        node.loop.sleepMillis(1);
        node.promisedBy(2, 1100);

        assertEquals(List.of(3), pingsAt(node.keeper::heartbeat));
    }

    @Test
    void O7_overdueLeaseIsRenewedAfterAPong() {
        node.answer(2);

        assertEquals(List.of(2), pingsAt(() -> node.loop.advanceMillis(1)));
    }

    @ParameterizedTest
    @CsvSource({
        "MAJORITY, CAROUSEL, LEASE, 3000, 4584, 4584, 0, 0",
        "MAJORITY, COROSYNC, TIMEOUTS, 3650, 0, 8030, 0, 8030",
        "DEVICE, CAROUSEL, TIMEOUTS, 3650, 0, 8030, 500, 8530",
        "TWO_NODE, CAROUSEL, NONE, 3000, 0, 4584, 0, 8030"
    })
    void O8_onlyCurrentNodesWithAMajorityRuleUseTheLeaseAndOthersPublishAnOverlap(
            Rule rule,
            PeerKind third,
            Guarantee guarantee,
            long pause,
            long lease,
            long failover,
            long device,
            long overlap) {
        node.setVotes(rule, 1);
        node.kinds.put(3, third);

        node.install(14, 1, 2, 3);

        assertEquals(new FailoverTimes(guarantee, pause, lease, failover, device, overlap), node.lease.times());
    }

    @Test
    void O8_leaseAppliesUntilATokenVisitShowsThatTheRingStillWorks() {
        node.kinds.put(3, PeerKind.COROSYNC);

        node.keeper.heartbeat();
        node.keeper.settingsChanged();
        assertTrue(node.lease.isRequired());
        node.keeper.visited();
        assertFalse(node.lease.isRequired());
    }

    @Test
    void O8_nodeWhoseLeaseNeedsNoRenewalNoticesADaemonAtTheEighthHeartbeat() {
        node.promisedBy(2, 60_000);
        node.kinds.put(3, PeerKind.COROSYNC);

        for (int heartbeat = 1; heartbeat <= 8; heartbeat++) {
            assertTrue(node.lease.isRequired());
            node.keeper.heartbeat();
            node.keeper.visited();
        }

        assertFalse(node.lease.isRequired());
    }

    @Test
    void O8_publishedTimesFollowAMembersChangeInARingWithoutALease() {
        node.setVotes(Rule.TWO_NODE, 1);
        node.install(14, 1, 2, 3);
        node.kinds.put(3, PeerKind.COROSYNC);

        node.keeper.heartbeat();
        node.keeper.visited();

        assertEquals(8030, node.lease.times().failoverMillis());
    }

    @Test
    void O8_leaseThatIsTurnedOnAppliesImmediatelyToALoneNode() {
        node.configure(0);
        node.install(14, 1);
        node.configure(3000);

        node.keeper.settingsChanged();

        assertTrue(node.lease.isRequired());
    }

    @Test
    void O8_leaseThatIsTurnedOnAppliesOnceItIsHeld() {
        node.configure(0);
        node.keeper.settingsChanged();
        node.configure(3000);

        node.keeper.settingsChanged();
        assertFalse(node.lease.isRequired());
        node.promisedBy(2, 1100);
        node.keeper.heartbeat();
        node.keeper.visited();
        assertTrue(node.lease.isRequired());
    }

    @Test
    void O8_turningTheLeaseOffAfterAGapRevivesNoOlderRing() {
        makeGap();

        node.configure(0);
        node.keeper.settingsChanged();

        assertEquals(List.of(false, true), List.of(node.covers(10), node.covers(14)));
    }

    @Test
    void O11_promiseThatReachesBackContinuesTheLeaseAfterAGap() {
        makeGap();

        node.read(2, 0, new Pong(0, 1100, 10, 14));

        assertTrue(node.covers(10));
    }

    @Test
    void O11_everyPromiseOfTheGapMustReachBack() {
        makeGap();

        node.read(3, 900, new Pong(0, 1100, 14, 14));
        node.read(2, 0, new Pong(0, 1100, 10, 14));

        assertFalse(node.covers(10));
    }

    @ParameterizedTest
    @ValueSource(strings = {"heartbeat", "pong", "ring", "reload"})
    void O12_suspendDiscardsThePromisesAtTheNextEvent(String event) {
        node.promisedBy(2, 3300);
        node.loop.suspendMillis(100);

        switch (event) {
            case "heartbeat" -> node.keeper.heartbeat();
            case "pong" -> node.promisedBy(3, 0);
            case "ring" -> node.install(14, 1, 2, 3);
            default -> node.keeper.settingsChanged();
        }

        assertEquals(0, node.leaseMillis());
        assertEquals(node.loop.suspendedNanos(), node.lease.suspendedNanos());
    }

    @Test
    void O12_answerToAPingFromBeforeASuspendIsIgnored() {
        node.loop.suspendMillis(100);
        node.promisedBy(2, 1100);
        assertEquals(0, node.leaseMillis());

        node.loop.sleepMillis(1);
        node.promisedBy(2, 1100);
        assertEquals(900, node.leaseMillis());
    }

    @Test
    void O12_nodeRequestsNewPromisesJustAfterASuspend() {
        node.promisedBy(2, 60_000);
        node.loop.suspendMillis(100);
        node.promisedBy(2, 60_000);

        assertEquals(List.of(3), pingsAt(() -> node.loop.advanceMillis(1)));
    }

    @Test
    void O13_pongThatNamesARingWithoutThisNodeEndsTheLeaseOnce() {
        node.promisedBy(2, 3300);
        node.install(18, 1, 2, 3);
        Pong pong = new Pong(Pong.LEFT_OUT, 1100, 15, 18);

        node.read(3, 0, pong);
        assertEquals(0, node.leaseMillis());

        node.loop.sleepMillis(1);
        node.read(3, 0, pong);
        assertEquals(List.of(false, true), List.of(node.covers(14), node.covers(18)));
    }

    @ParameterizedTest
    @CsvSource({"10, true", "11, false"})
    void O13_pongNamesTheRingJustBeforeItsRange(long firstRing, boolean keepsLease) {
        node.promisedBy(2, 3300);

        node.read(3, 0, new Pong(Pong.LEFT_OUT, 0, firstRing, 0));

        assertEquals(keepsLease, node.covers(10));
    }

    @Test
    void O13_nextLeaseCoversNoRingBetweenTheMissedOneAndTheInstalledOne() {
        node.promisedBy(2, 3300);
        node.install(22, 1, 2, 3);

        node.keeper.leftOutOf(14);
        node.loop.sleepMillis(1);
        node.promisedBy(2, 3300);

        assertEquals(List.of(false, true), List.of(node.covers(18), node.covers(22)));
    }

    @Test
    void O13_noLaterLeaseCoversTheInstalledRingIfItIsOlderThanTheMissedOne() {
        node.promisedBy(2, 3300);

        node.keeper.leftOutOf(14);
        node.loop.sleepMillis(1);
        node.promisedBy(2, 3300);
        node.keeper.leftOutOf(14);

        assertEquals(List.of(false, true), List.of(node.covers(10), node.covers(11)));
    }

    @ParameterizedTest
    @CsvSource({"9, true", "10, false"})
    void O13_ringBeforeThoseOfTheLeaseProvesNothing(long missedRing, boolean keepsLease) {
        node.promisedBy(2, 3300);

        node.keeper.leftOutOf(missedRing);

        assertEquals(keepsLease, node.covers(10));
    }

    /** Commits a ring of three nodes, of which nodes 2 and 3 come from these rings. */
    private void recover(long sequence, long ringOfTwo, long ringOfThree) {
        node.commit(sequence, 1, 2, 3);
        ByteBuffer token = ByteBuffer.allocate(CommitToken.length(3)).order(ByteOrder.LITTLE_ENDIAN);
        CommitToken.put(token, 0, 1, 1, node.context.ringId, 0, 3);
        long[] origins = {10, ringOfTwo, ringOfThree};
        for (int i = 0; i < origins.length; i++) {
            CommitToken.addr(token, 0, i, i + 1);
            RingIdField.put(token, CommitToken.entry(token, 0, i), new RingId(1, origins[i]));
        }
        node.keeper.recovering(token, 0);
    }

    @ParameterizedTest
    @CsvSource({"14, 14, false", "14, 10, true", "14, 18, true", "10, 10, true"})
    void O13_commitTokenEndsTheLeaseIfAMajorityComesFromOneNewerRing(
            long ringOfTwo, long ringOfThree, boolean keepsLease) {
        node.promisedBy(2, 3300);

        recover(22, ringOfTwo, ringOfThree);

        assertEquals(keepsLease, node.covers(10));
    }

    @Test
    void O13_ringWhoseRecoveryThisNodeHasEnteredDidNotLeaveItOut() {
        node.promisedBy(2, 3300);
        recover(14, 10, 10);
        recover(18, 10, 10);

        recover(22, 14, 14);

        assertTrue(node.covers(10));
    }

    @Test
    void O14_leaseIsNoLongerThanAnAbsentPeerWithShorterTimesExpects() {
        node.note(3, 10, true, 1000, 1);
        node.note(3, 0, false, 0, 0);

        node.promisedBy(2, 4583);

        assertEquals(1320, node.leaseMillis());
    }

    @Test
    void O14_publishedTimesCoverThePromisesOfAPeerWithLongerTimes() {
        node.note(3, 10, true, 9000, 1);

        node.keeper.heartbeat();
        node.keeper.visited();

        assertEquals(13_751, node.lease.times().leaseMillis());
    }

    @ParameterizedTest
    @CsvSource({"899, 1800", "900, 0"})
    void O15_promiseFromOutsideOnlyExtendsALease(long afterMillis, long leaseMillis) {
        node.install(14, 1, 2);
        node.promisedBy(2, 1100);
        node.loop.sleepMillis(afterMillis);

        node.promisedBy(3, -2200);

        assertEquals(leaseMillis, node.leaseMillis());
    }

    @Test
    void nodeStopsInsteadOfPublishingALeaseThatIsLongerThanAnyPromise() {
        node.promisedBy(2, 60_000);
        Lease published = node.lease;
        node.loop.sleepMillis(-1000);

        node.keeper.settingsChanged();

        assertTrue(
                node.failure.startsWith("The quorum lease would last 4750 ms, expected at most 3750 ms."),
                node.failure);
        assertFalse(node.context.running);
        assertEquals(published, node.lease);
    }

    @Test
    void reloadThatShortensTheTimesDoesNotStopTheNode() {
        node.promisedBy(2, 60_000);

        node.configure(1000);
        node.promisedBy(3, 60_000);

        assertEquals("", node.failure);
    }

    @Test
    void O20_promiseToAMemberFromAnotherRingDoesNotCoverEarlierRings() {
        recover(418, 10, 414);
        assertEquals(new Pong(Pong.SETTLED, 4583, 10, 418), node.answer(2));
        assertEquals(new Pong(Pong.SETTLED, 4583, 418, 418), node.answer(3));
    }
}
