package carousel.totem.internal.failover;

import static carousel.totem.internal.failover.FailoverTest.assertBetween;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.FailoverSettings;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Votes;
import carousel.api.totem.Votes.Rule;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the O rules of totem-protocol 25. {@link TestCluster} checks their invariant in every step. */
class LeaseTest {
    private static TestCluster quorate(int size) {
        TestCluster cluster = new TestCluster(size);
        for (int id = 1; id <= size; id++) {
            cluster.node(id).hasLostQuorum = false;
            cluster.node(id).rings.clear();
        }
        return cluster;
    }

    @Test
    void O3_pausedNodeLosesQuorumWithoutRunning() {
        TestCluster cluster = quorate(3);

        cluster.node(3).isPaused = true;

        assertBetween(3000, 3750, cluster.millisUntil(() -> !cluster.node(3).isQuorate()));
        cluster.millisUntilSize(1, 2);
        assertFalse(cluster.node(1).hasLostQuorum || cluster.node(2).hasLostQuorum);
    }

    @Test
    void O7_interruptionsBelowTheTokenTimeoutCostNoQuorumAtAnyPointOfTheRenewal() {
        TestCluster cluster = quorate(5);

        for (int i = 0; i < 8; i++) {
            cluster.node(5).isCut = true;
            cluster.runMillis(2950);
            cluster.node(5).isCut = false;
            cluster.runMillis(2000 + 90 * i);
        }

        assertEquals(List.of(), cluster.node(5).rings);
        assertFalse(cluster.node(5).hasLostQuorum);
    }

    @Test
    void O3_nodeWithAMajorityOfTheVotesNeedsNoPromises() {
        TestCluster cluster = quorate(3);
        cluster.node(1).totem.setVotes(new Votes(Rule.MAJORITY, Map.of(1, 3L, 2, 1L, 3, 1L), 3, 0));

        cluster.node(1).isPaused = true;
        cluster.node(2).isPaused = true;
        cluster.runMillis(20_000);

        assertTrue(cluster.node(1).isQuorate());
    }

    @Test
    void O4_excludedNodeIsRemovedOnlyAfterItsLease() {
        TestCluster cluster = quorate(3);

        cluster.node(3).isCut = true;
        cluster.node(1).totem.memberGone(3);

        assertBetween(3900, 4700, cluster.millisUntilSize(1, 2));
        assertFalse(cluster.node(1).hasLostQuorum);
    }

    @Test
    void G8_nodeThatExcludesItselfReleasesTheOthersAndStaysOutForAWhile() {
        TestCluster cluster = quorate(3);

        cluster.node(3).totem.memberGone(3);

        assertBetween(0, 500, cluster.millisUntilSize(1, 2));
        assertBetween(4500, 6000, cluster.millisUntilSize(1, 3));
        assertFalse(cluster.node(1).hasLostQuorum);
    }

    /** Node 1 may have promised node 3 just before it restarted, and node 2 has promised nothing for long. */
    @Test
    void O5_restartedNodeWaitsBeforeItGivesAnotherRingItsMajority() {
        TestCluster cluster = quorate(3);
        cluster.node(2).isCut = true;
        cluster.runMillis(10_000);

        cluster.node(3).isCut = true;
        cluster.node(2).isCut = false;
        cluster.restart(1);

        assertBetween(4580, 5000, cluster.millisUntilSize(2, 2));
    }

    @Test
    void O5_restartedNodeDoesNotStallARingThatHasAMajorityWithoutIt() {
        TestCluster cluster = quorate(5);
        cluster.node(5).isCut = true;
        cluster.node(4).totem.leave(() -> {});
        cluster.runMillis(10_000);

        cluster.restart(4);

        assertBetween(0, 1000, cluster.millisUntilSize(1, 4));
    }

    @Test
    void O6_cleanStopReleasesThePromisesAfterTheNodeHasLostQuorum() {
        TestCluster cluster = quorate(3);

        cluster.node(3).totem.leave(() -> {});

        assertFalse(cluster.node(3).isQuorate());
        assertBetween(0, 100, cluster.millisUntilSize(1, 2));
        cluster.runMillis(5000);
        assertFalse(cluster.node(1).hasLostQuorum);
    }

    @Test
    void O8_reloadsThatTurnTheLeaseOffAndOnCostNoQuorum() {
        TestCluster cluster = quorate(3);

        for (int id = 1; id <= 3; id++) {
            cluster.node(id).lacksLease = true;
            cluster.node(id).totem.setFailover(FailoverSettings.OFF);
            cluster.runMillis(5000);
            assertFalse(cluster.node(3).isLeased());
        }
        for (int id = 1; id <= 3; id++) {
            cluster.node(id).lacksLease = false;
            cluster.node(id).totem.setFailover(FailoverSettings.defaults(3000, List.of(1, 2, 3)));
            cluster.runMillis(5000);
        }

        assertTrue(cluster.node(1).isLeased());
        assertFalse(cluster.node(1).hasLostQuorum || cluster.node(3).hasLostQuorum);
    }

    @Test
    void O8_isolatedNodeKeepsTheLeaseWhenAMemberComesBackWithoutIt() {
        TestCluster cluster = quorate(3);
        cluster.node(3).isCut = true;
        cluster.runMillis(1000);

        cluster.node(1).lacksLease = true;
        cluster.node(3).totem.setVotes(cluster.votes(Rule.MAJORITY));
        cluster.runMillis(1000);

        assertTrue(cluster.node(3).isLeased());
    }

    @ParameterizedTest
    @CsvSource({
        "MAJORITY, LEASE, 3000, 4584, 4584, 0",
        "TIE_BREAKER, TIMEOUTS, 3650, 0, 8030, 8030",
        "TWO_NODE, NONE, 3000, 0, 4584, 8030"
    })
    void publishesTheTimesOfEachQuorumRule(
            Rule rule,
            Guarantee guarantee,
            long pauseMillis,
            long leaseMillis,
            long failoverMillis,
            long overlapMillis) {
        TestCluster cluster = quorate(3);

        cluster.setRule(rule);

        assertEquals(
                new FailoverTimes(guarantee, pauseMillis, leaseMillis, failoverMillis, 0, overlapMillis),
                cluster.node(1).lease.times());
    }
}
