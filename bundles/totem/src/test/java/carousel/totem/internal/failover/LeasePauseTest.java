package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.RingId;
import carousel.api.totem.Votes;
import carousel.api.totem.Votes.Rule;
import carousel.totem.internal.failover.TestCluster.Member;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the lease after pauses, suspends and stopped clocks (protocol rules O-11 to O-13). */
class LeasePauseTest {
    private final TestCluster cluster = new TestCluster(3);
    private final List<Member> all = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
    private final Member victim = cluster.node(3);
    private final RingId firstRing = victim.ringId;

    @BeforeEach
    void forgetTheStart() {
        for (Member node : all) {
            node.hasLostQuorum = false;
            node.rings.clear();
        }
    }

    private static boolean reachesBack(Member node, RingId ring) {
        return node.lease.firstRingSequence() <= ring.sequence();
    }

    /** Pauses the victim until the others have continued. It gets no datagrams from that time. */
    private void evictPausedVictim() {
        victim.isPaused = true;
        victim.isCut = true;
        cluster.millisUntilSize(1, 2);
        cluster.runMillis(1000);
        victim.isPaused = false;
    }

    private void loseReports() {
        all.forEach(node -> node.areReportsLost = true);
    }

    @Test
    void O11_leaseReachesBackIfANewRingFormsBeforeTheFirstPong() {
        all.forEach(node -> node.isPaused = true);
        cluster.runMillis(25_000);
        for (Member node : all) {
            node.isPaused = false;
            node.arePongsLost = true;
            node.isDeafToDatagrams = true;
        }
        cluster.runMillis(10);
        all.forEach(node -> node.isDeafToDatagrams = false);
        cluster.millisUntil(() -> all.stream().noneMatch(node -> node.ringId.equals(firstRing)));
        assertFalse(victim.isQuorate());

        all.forEach(node -> node.arePongsLost = false);
        cluster.millisUntil(() -> all.stream().allMatch(Member::isQuorate));

        assertEquals(List.of(List.of(1, 2, 3)), victim.rings);
        assertTrue(all.stream().allMatch(node -> reachesBack(node, firstRing)));
    }

    /** Node 1 is the only witness of the ring without the victim, and has forgotten it. */
    @Test
    void O11_leaseDoesNotReachBackOverARestartOfItsGiver() {
        evictPausedVictim();
        victim.isPaused = true;
        cluster.node(2).isCut = true;
        cluster.restart(1);
        cluster.runMillis(10_000);
        cluster.node(1).areReportsLost = true;

        victim.isPaused = false;
        victim.isCut = false;
        cluster.millisUntil(victim::isQuorate);

        assertFalse(reachesBack(victim, firstRing));
    }

    @Test
    void O12_suspendedNodeIsNotQuorateWhenItResumes() {
        victim.isSuspended = true;

        evictPausedVictim();
        cluster.runMillis(1000);

        assertFalse(victim.isQuorate());
    }

    @Test
    void O12_pongThatWaitedDuringASuspendGivesNoLease() {
        victim.isSuspended = true;
        victim.probeAll();

        victim.isPaused = true;
        cluster.runMillis(4);
        evictPausedVictim();
        cluster.runMillis(1000);

        assertFalse(victim.isQuorate());
    }

    @Test
    void O12_suspendedClusterRenewsItsLeaseInTheSameRing() {
        for (Member node : all) {
            node.isSuspended = true;
            node.isPaused = true;
        }
        cluster.runMillis(10_000);
        assertFalse(victim.isQuorate());

        all.forEach(node -> node.isPaused = false);
        cluster.runMillis(300);

        assertEquals(firstRing, victim.ringId);
        assertTrue(victim.isQuorate() && reachesBack(victim, firstRing));
    }

    @Test
    void O13_commitTokenShowsThatTheOthersHaveContinued() {
        victim.hasMissedTime = true;
        evictPausedVictim();
        loseReports();
        victim.arePongsLost = true;
        assertTrue(victim.isQuorate());

        victim.isCut = false;
        cluster.millisUntil(() -> !victim.ringId.equals(firstRing));

        assertEquals(List.of(List.of(1, 2, 3)), victim.rings);
        assertFalse(victim.isQuorate() || reachesBack(victim, firstRing));
    }

    @Test
    void O13_pongShowsThatTheOthersHaveContinued() {
        victim.hasMissedTime = true;
        evictPausedVictim();
        loseReports();
        victim.isDeafToDatagrams = true;

        victim.isCut = false;
        victim.probeAll();
        cluster.runMillis(4);

        assertFalse(victim.isQuorate());
    }

    /** The members of the other ring have separated since, so the commit token proves nothing. */
    @Test
    void O13_pongThatArrivesAfterTheMergeStillEndsTheLeaseOnce() {
        victim.hasMissedTime = true;
        evictPausedVictim();
        victim.isPaused = true;
        cluster.node(2).isCut = true;
        cluster.millisUntilSize(1, 1);
        cluster.millisUntilSize(2, 1);
        loseReports();
        victim.arePongsLost = true;
        victim.isPaused = false;
        all.forEach(node -> node.isCut = false);
        cluster.millisUntil(() -> !victim.ringId.equals(firstRing));
        assertTrue(victim.isQuorate() && reachesBack(victim, firstRing));

        victim.arePongsLost = false;
        victim.probeAll();
        cluster.runMillis(500);
        assertFalse(reachesBack(victim, firstRing));

        victim.hasLostQuorum = false;
        cluster.runMillis(10_000);
        assertFalse(victim.hasLostQuorum);
    }

    @Test
    void O13_noteShowsThatTheOthersHaveContinued() {
        victim.hasMissedTime = true;
        evictPausedVictim();
        victim.arePongsLost = true;
        victim.isDeafToDatagrams = true;

        victim.isCut = false;
        cluster.millisUntil(() -> !victim.isQuorate());

        // The ring of its own, which the victim forms next, could be interrupted by the merge.
        assertEquals(firstRing, victim.ringId);
        assertFalse(reachesBack(victim, firstRing));
    }

    @Test
    void O13_membersThatRestartOrWithdrawCostTheOthersNothing() {
        for (int id = 1; id <= 2; id++) {
            cluster.restart(id);
            cluster.runMillis(10_000);
            cluster.node(id).totem.memberGone(id);
            cluster.runMillis(10_000);
        }

        assertNotEquals(firstRing, victim.ringId);
        assertEquals(List.of(1, 2, 3), victim.ring);
        assertFalse(victim.hasLostQuorum);
        assertTrue(reachesBack(victim, firstRing));
    }

    @Test
    void O13_oldAbsenceCostsNothingWhenTheRingGetsALease() {
        cluster.setRule(Rule.TIE_BREAKER);
        evictPausedVictim();
        victim.isCut = false;
        cluster.millisUntil(() -> victim.ringId.equals(cluster.node(1).ringId));
        cluster.runMillis(1000);
        victim.hasLostQuorum = false;

        cluster.setRule(Rule.MAJORITY);
        cluster.runMillis(10_000);

        assertFalse(victim.hasLostQuorum);
    }

    @Test
    void O12_nodeWithAMajorityOfTheVotesIsNotAffectedByASuspend() {
        all.forEach(node -> node.totem.setVotes(new Votes(Rule.MAJORITY, Map.of(1, 1L, 2, 1L, 3, 3L), 3, 0)));
        victim.isSuspended = true;

        all.forEach(node -> node.isPaused = true);
        cluster.runMillis(10_000);
        all.forEach(node -> node.isPaused = false);
        cluster.runMillis(1000);

        assertFalse(victim.hasLostQuorum);
    }
}
