package carousel.totem.internal.failover;

import static carousel.totem.internal.failover.FailoverTest.assertBetween;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.FailoverSettings;
import carousel.api.totem.RingId;
import carousel.api.totem.Votes;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the lease with Corosync's tolerance, with different times, and with promises from outside the ring. */
class LeaseTimesTest {
    private static final long DAEMON_MILLIS = 3650 + 4380;

    private static TestCluster cluster(int... tolerantIds) {
        TestCluster cluster = new TestCluster(3);
        cluster.makeTolerant(tolerantIds);
        cluster.runMillis(12_000);
        for (int id = 1; id <= 3; id++) {
            cluster.node(id).hasLostQuorum = false;
            cluster.node(id).rings.clear();
        }
        return cluster;
    }

    @Test
    void O2_leaseOnASlowClockEndsBeforeThePromiseOnAFastClock() {
        long promiseNanos =
                FailoverTiming.of(FailoverSettings.defaults(3000, List.of(1))).promiseNanos();

        assertTrue(FailoverTiming.withoutDrift(promiseNanos) / 0.9 <= promiseNanos / 1.1 + 1);
    }

    @Test
    void O7_tolerantLeaseOutlastsADaemonsLongestOutageAtAnyPointOfTheRenewal() {
        TestCluster cluster = cluster(1, 2, 3);

        for (int i = 0; i < 8; i++) {
            cluster.node(2).isCut = true;
            cluster.node(3).isCut = true;
            cluster.runMillis(DAEMON_MILLIS - 750);
            cluster.node(2).isCut = false;
            cluster.node(3).isCut = false;
            cluster.runMillis(2000 + 90 * i);
        }

        for (int id = 1; id <= 3; id++) {
            assertTrue(cluster.node(id).rings.stream().allMatch(ring -> ring.size() == 3));
            assertFalse(cluster.node(id).hasLostQuorum);
        }
    }

    @Test
    void U2_tolerantRingKeepsAPausedMemberAsLongAsADaemonDoes() {
        TestCluster cluster = cluster(1, 2, 3);

        cluster.node(3).isPaused = true;
        cluster.runMillis(DAEMON_MILLIS);
        cluster.node(3).isPaused = false;
        cluster.runMillis(10_000);

        assertTrue(cluster.node(1).rings.stream().allMatch(ring -> ring.size() == 3));
    }

    @Test
    void O4_tolerantRingRemovesAFailedMemberAtMostAQuarterLaterThanADaemon() {
        TestCluster cluster = cluster(1, 2, 3);

        cluster.node(3).isCut = true;

        assertBetween(DAEMON_MILLIS, DAEMON_MILLIS * 5 / 4, cluster.millisUntilSize(1, 2));
        assertFalse(cluster.node(1).hasLostQuorum);
    }

    @Test
    void O5_restartedNodeDoesNotWaitForANodeThatHasReleasedIt() {
        TestCluster cluster = cluster();
        cluster.restart(1);
        cluster.millisUntil(
                () -> cluster.node(1).isQuorate() && cluster.node(1).ring.size() == 3);

        cluster.node(3).totem.leave(() -> {});

        assertBetween(0, 500, cluster.millisUntilSize(1, 2));
    }

    @Test
    void O14_leaseIsNoLongerThanANodeWithFastTimesExpects() {
        TestCluster cluster = cluster(2, 3);

        cluster.node(3).isPaused = true;

        assertBetween(3000, 3750, cluster.millisUntil(() -> !cluster.node(3).isQuorate()));
        assertEquals(3000, cluster.node(2).totem.failoverStatus().evictionMillis());
    }

    @Test
    void O14_nodeWithFastTimesPublishesTheLongestLeaseOfItsPeers() {
        TestCluster cluster = cluster(2, 3);

        long leaseMillis = cluster.node(1).lease.times().leaseMillis();

        assertTrue(leaseMillis >= cluster.node(2).lease.times().leaseMillis(), leaseMillis + " ms");
        assertTrue(leaseMillis > DAEMON_MILLIS, leaseMillis + " ms");
    }

    /** Node 3's lease rests on node 1 alone, which forgets its promise and waits only for its own short times. */
    @Test
    void O14_tolerantNodeWaitsForThePromisesThatARolledBackNodeHasForgotten() {
        TestCluster cluster = cluster(1, 2, 3);
        cluster.node(2).isCut = true;
        cluster.runMillis(20_000);

        cluster.node(3).isCut = true;
        cluster.node(2).isCut = false;
        cluster.restart(1);

        long promiseMillis = cluster.node(3).lease.times().leaseMillis();
        assertBetween(promiseMillis, promiseMillis + TimeUnit.SECONDS.toMillis(1), cluster.millisUntilSize(2, 2));
    }

    @Test
    void O15_quarantinedNodeKeepsTheLastMemberQuorate() {
        TestCluster cluster = QuarantineTest.withQuarantinedNode();
        cluster.node(1).hasLostQuorum = false;

        cluster.node(2).isCut = true;

        assertBetween(3000, 5000, cluster.millisUntil(() -> cluster.node(1).ring.equals(List.of(1, 3))));
        assertFalse(cluster.node(1).hasLostQuorum);
    }

    @Test
    void O15_nodeThatReturnsJustAfterAFailureKeepsTheLastMemberQuorate() {
        TestCluster cluster = cluster(1, 2, 3);
        cluster.node(3).isCut = true;
        cluster.runMillis(20_000);

        cluster.node(2).isCut = true;
        cluster.runMillis(6000);
        cluster.node(3).isCut = false;

        cluster.millisUntil(() -> cluster.node(1).ring.equals(List.of(1, 3)));
        assertFalse(cluster.node(1).hasLostQuorum);
    }

    /** The giver may have forgotten a ring without the holder, so only a lease that is still running can be extended. */
    @Test
    void O15_promiseFromOutsideStartsNoLease() {
        TestCluster cluster = cluster();
        cluster.node(1).isPaused = true;
        cluster.node(1).isCut = true;
        cluster.millisUntilSize(2, 2);
        cluster.node(2).isCut = true;
        cluster.restart(3);
        cluster.runMillis(1000);

        cluster.node(3).areDatagramsLost = true;
        cluster.node(1).areDatagramsLost = true;
        cluster.node(1).isPaused = false;
        cluster.node(1).isCut = false;

        for (int step = 0; step < 1500; step++) {
            cluster.runMillis(2);
            assertFalse(cluster.node(1).isQuorate());
        }
    }

    /** The returning node comes from a newer ring of its own, which is a majority by the lowered count. */
    @Test
    void O18_returningNodeNeitherStallsTheLastNodeNorEndsItsLease() {
        TestCluster cluster = cluster();
        cluster.node(2).isCut = true;
        cluster.node(3).isCut = true;
        cluster.runMillis(20_000);
        Votes usual = cluster.votes(Votes.Rule.MAJORITY);
        cluster.node(1).totem.setVotes(new Votes(usual.rule(), usual.byNode(), 1, 0));
        RingId alone = cluster.node(1).ringId;
        cluster.restart(2);
        cluster.node(2).isCut = true;
        cluster.runMillis(200);

        cluster.node(2).isCut = false;
        assertBetween(0, 1500, cluster.millisUntilSize(1, 2));
        cluster.node(1).totem.setVotes(usual);

        for (int step = 0; step < 3000; step++) {
            cluster.runMillis(2);
            assertTrue(cluster.node(1).isQuorate());
        }
        assertEquals(alone.sequence(), cluster.node(1).lease.firstRingSequence());
    }
}
