package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.knet.PeerKind;
import carousel.api.totem.Votes.Rule;
import carousel.totem.internal.failover.LeaseNode.Pong;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests on its own each rule of totem-protocol 25 that spares a restart or a join its wait. */
class RestartRulesTest {
    private static final Pong SETTLED = new Pong(Pong.SETTLED, 0, 0, 0);

    private final LeaseNode node = LeaseNode.inRing(3);

    @Test
    void O16_cleanRestartWaitsOnlyForTheRestOfOpenPromises() {
        node.answer(2);
        node.answer(3);
        node.keeper.released(3, 10);
        node.loop.sleepMillis(1000);

        LeaseNode next = node.restartCleanly();

        assertEquals(List.of(0L, 3584L), List.of(next.waitMillis(1, 2), next.waitMillis(1, 3)));
    }

    @Test
    void O16_expiredPromiseIsNotStored() {
        node.answer(3);
        node.loop.sleepMillis(5000);
        node.answer(2);

        assertEquals(0, node.restartCleanly().waitMillis(1, 2));
    }

    @Test
    void O16_storedPromiseOutlastsFurtherRestartsAndShorterTimes() {
        node.answer(3);

        LeaseNode third = node.restartCleanly().restartCleanly();
        third.configure(1000);

        assertEquals(4585, third.waitMillis(1, 2));
    }

    @Test
    void O16_cleanStopDoesNotHideAnEarlierCrash() {
        assertEquals(4583, new LeaseNode(3).restartCleanly().waitMillis(1, 2));
    }

    @Test
    void O16_releaseThatAPeerHasSeenMustCoverAPromiseFromOutsideToo() {
        node.answer(3);
        node.install(14, 1);
        node.note(3, 18, false, 3000, 1);
        node.answer(3);
        LeaseNode next = node.restartCleanly();

        next.keeper.peerWasReleased(Map.of(2, 18L, 3, 17L));
        assertEquals(List.of(4584L, 0), List.of(next.waitMillis(1, 2), next.releases));

        next.keeper.peerWasReleased(Map.of(3, 18L));
        assertEquals(List.of(0L, 1), List.of(next.waitMillis(1, 2), next.releases));
    }

    @Test
    void O16_holdersOwnReleaseNeedsNoCommonRing() {
        node.answer(3);
        LeaseNode next = node.restartCleanly();

        next.keeper.released(3, 10);

        assertEquals(List.of(0L, 1), List.of(next.waitMillis(1, 2), next.releases));
    }

    @Test
    void O16_releaseIsPassedOnUntilTheNextCommonRing() {
        node.keeper.released(3, 12);
        assertEquals(Map.of(3, 12L), node.keeper.releases());

        node.commit(14, 1, 2, 3);
        assertEquals(Map.of(), node.keeper.releases());
    }

    @Test
    void O16_leaveThatCrossedACommitIsPassedOnToo() {
        node.commit(14, 1, 3);
        node.keeper.released(3, 10);
        node.install(18, 1);

        assertEquals(Map.of(3, 10L), node.keeper.releases());
    }

    @Test
    void O17_ringWithAllPossibleHoldersSettlesTheProcessAndKeepsTheirPromises() {
        LeaseNode restarted = new LeaseNode(5);
        restarted.commit(6, 1, 2, 3, 4);
        assertEquals(0, restarted.answer(5).flags());

        restarted.commit(10, 1, 2, 3, 4, 5);

        assertEquals(4583, restarted.waitMillis(1, 2, 3, 4));
        assertEquals(Pong.SETTLED, restarted.answer(2).flags());
    }

    private static LeaseNode aloneWithOneExpectedVote() {
        LeaseNode alone = new LeaseNode(3);
        alone.install(6, 1);
        alone.setMajority(1);
        return alone;
    }

    @Test
    void O18_loweredVotesSettleANewProcess() {
        LeaseNode alone = aloneWithOneExpectedVote();

        assertEquals(List.of(0L, 1L), List.of(alone.waitMillis(1, 2), alone.keeper.loweredMajority()));
    }

    @Test
    void O18_newcomerCountsSettledMembersByTheirLoweredMajority() {
        LeaseNode returning = new LeaseNode(3);
        returning.noteLoweredMajority(2, 1);
        assertEquals(4583, returning.waitMillis(1, 2));

        returning.read(2, 0, SETTLED);
        assertEquals(0, returning.waitMillis(1, 2));
    }

    @Test
    void O18_returningNodeGetsALimitedTimeForItsFirstPromise() {
        LeaseNode alone = aloneWithOneExpectedVote();
        alone.install(10, 1, 2);

        alone.setMajority(2);
        assertTrue(alone.covers(6));
        assertEquals(List.of(2454L, 0L), List.of(alone.leaseMillis(), alone.keeper.loweredMajority()));

        alone.loop.sleepMillis(2455);
        alone.setMajority(2);
        assertFalse(alone.covers(10));
    }

    @Test
    void O18_otherChangesOfTheMajorityApplyImmediately() {
        LeaseNode ofFour = LeaseNode.inRing(4);
        ofFour.setMajority(2);
        ofFour.promisedBy(2, 4583);
        assertTrue(ofFour.covers(10));

        ofFour.setMajority(3);

        assertFalse(ofFour.covers(10));
    }

    @Test
    void O19_nodeWithoutTheLeaseWaitsOnlyBesideAMemberThatHasIt() {
        LeaseNode upgraded = new LeaseNode(3).withoutLease();
        assertEquals(List.of(4583L, 0L), List.of(upgraded.waitMillis(1, 2), upgraded.waitMillis(1, 2, 3)));

        upgraded.kinds.put(2, PeerKind.COROSYNC);
        assertEquals(0, upgraded.waitMillis(1, 2));
    }

    @Test
    void O19_nodeWithoutTheLeaseStallsNoMajority() {
        assertEquals(0, new LeaseNode(5).withoutLease().waitMillis(1, 2, 3, 4));
    }

    @Test
    void O19_storedPromisesAreKeptWithoutTheLeaseButNotWithAnotherQuorumRule() {
        node.answer(3);
        LeaseNode next = node.restartCleanly().withoutLease();
        next.kinds.put(2, PeerKind.COROSYNC);
        assertEquals(4584, next.waitMillis(1, 2));

        next.setVotes(Rule.DEVICE, 1);
        assertEquals(0, next.waitMillis(1, 2));
    }

    @Test
    void O8_nodeWithoutTheLeasePublishesTheWaitOfItsPeers() {
        node.configure(10_000);
        node.withoutLease().keeper.settingsChanged();
        assertEquals(15_278, node.lease.times().failoverMillis());

        node.kinds.put(2, PeerKind.COROSYNC);
        node.keeper.peersChanged();
        node.keeper.visited();

        assertEquals(8030, node.lease.times().failoverMillis());
    }
}
