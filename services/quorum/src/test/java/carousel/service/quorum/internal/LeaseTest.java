package carousel.service.quorum.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.VotequorumInfo;
import carousel.api.quorum.VotequorumListener;
import carousel.api.totem.FailoverTimes;
import carousel.api.totem.FailoverTimes.Guarantee;
import carousel.api.totem.Lease;
import carousel.api.totem.Votes;
import carousel.api.totem.Votes.Rule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the lease limits the answers of both services, and which votes the ring gets. */
class LeaseTest {
    private static final FailoverTimes LEASED = new FailoverTimes(Guarantee.LEASE, 3000, 3827, 3864, 0, 0);

    private final VoteCluster cluster = VoteCluster.allUp(VoteSettings.nodes(3));
    private final VoteCluster.Node node = cluster.node(1);
    private final List<Boolean> notified = new ArrayList<>();
    private final List<Boolean> notifiedByVotequorum = new ArrayList<>();

    private void grant(long millis, long firstRingSequence) {
        long endNanos = cluster.loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        node.quorum.leaseChanged(new Lease(LEASED, endNanos, firstRingSequence, cluster.loop.suspendedNanos()));
    }

    private boolean hasQuorateFlag() {
        return node.calls.info(1).join().flags().contains(VotequorumInfo.Flag.QUORATE);
    }

    @BeforeEach
    void holdALease() {
        grant(3000, 0);
        node.quorum.addListener(state -> notified.add(state.quorate()));
        node.calls.addListener(new VotequorumListener() {
            @Override
            public void quorumChanged(boolean quorate, List<NodeVotes> nodes) {
                notifiedByVotequorum.add(quorate);
            }
        });
    }

    @Test
    void queriesSeeTheEndOfTheLeaseBeforeAnyTimerHasRun() {
        cluster.advance(2900);
        cluster.loop.sleepMillis(99);
        assertTrue(node.quorum.state().quorate() && hasQuorateFlag());

        cluster.loop.sleepMillis(1);

        assertFalse(node.quorum.state().quorate());
        assertFalse(hasQuorateFlag());
    }

    @Test
    void notifiesListenersOfTheEndAndOfANewLeaseButNotOfRenewals() {
        cluster.advance(2000);
        grant(3000, 0);
        cluster.advance(2999);
        assertEquals(List.of(true), notified);

        cluster.advance(1);
        assertEquals(List.of(true, false), notified);
        grant(3000, 0);

        assertEquals(List.of(true, false, true), notified);
        assertEquals(notified, notifiedByVotequorum);
    }

    @Test
    void reportsAGapThatEndsBeforeTheTimerRuns() {
        cluster.advance(2900);
        cluster.loop.sleepMillis(150);

        grant(3000, 0);

        assertEquals(List.of(true, false, true), notified);
    }

    private void assertNotified(Boolean... expected) {
        assertEquals(List.of(expected), notified);
        assertEquals(List.of(expected), notifiedByVotequorum);
    }

    /** Lets the lease end while the event loop does not run, and then runs the overdue timers. */
    private void pause(long millis) {
        cluster.loop.sleepMillis(millis);
        cluster.advance(0);
    }

    @Test
    void O10_renewalAfterAPauseReportsNoLoss() {
        pause(25_000);
        cluster.advance(999);
        assertFalse(node.quorum.state().quorate());
        assertNotified(true);

        grant(3000, 0);
        cluster.advance(2000);

        assertNotified(true, true);
    }

    @Test
    void O10_renewalThatArrivesBeforeTheTimerRunsReportsNoLoss() {
        cluster.loop.sleepMillis(4000);

        grant(3000, 0);

        assertNotified(true, true);
    }

    @Test
    void O10_pauseThatEndsJustBeforeTheLeaseGetsTheSameTime() {
        pause(2950);
        cluster.advance(999);
        assertNotified(true);

        cluster.advance(1);

        assertNotified(true, false);
    }

    @Test
    void O10_furtherPausesAndOutdatedPromisesDoNotPostponeTheLoss() {
        pause(4000);
        grant(-500, 0);
        pause(600);
        assertNotified(true);

        pause(600);

        assertNotified(true, false);
    }

    @Test
    void O10_newRingDuringTheRenewalIsReportedAfterIt() {
        pause(4000);
        cluster.ring(List.of(1, 2, 3));
        assertNotified(true);

        grant(3000, 0);

        assertNotified(true, true);
    }

    @Test
    void O10_ringWithoutQuorumIsReportedImmediately() {
        pause(4000);

        cluster.ring(List.of(1));

        assertNotified(true, false);
    }

    @Test
    void O10_leaseThatDoesNotReachBackReportsTheLoss() {
        pause(4000);

        grant(3000, node.ringId().sequence() + 1);
        cluster.ring(List.of(1, 2, 3));

        assertNotified(true, false, true);
    }

    @Test
    void O10_leaseThatIsGivenUpIsReportedImmediately() {
        pause(4000);

        grant(-60_000, 0);

        assertNotified(true, false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void O10_queriesAndNewListenersWaitForTheRenewal(boolean isRenewed) {
        cluster.loop.sleepMillis(4000);
        List<Boolean> answers = new ArrayList<>();
        var unused = node.quorum.settledState().thenAccept(state -> answers.add(state.quorate()));
        unused = node.calls.info(1).thenAccept(info -> answers.add(info.flags().contains(VotequorumInfo.Flag.QUORATE)));
        node.quorum.addListener(state -> answers.add(state.quorate()));
        node.calls.addListener(new VotequorumListener() {
            @Override
            public void quorumChanged(boolean quorate, List<NodeVotes> nodes) {
                answers.add(quorate);
            }
        });
        cluster.advance(999);
        assertEquals(List.of(), answers);

        if (isRenewed) {
            grant(3000, 0);
        }
        cluster.advance(1);

        assertEquals(List.of(isRenewed, isRenewed, isRenewed, isRenewed), answers);
    }

    @Test
    void O10_waitingQueryIsAnsweredWhenTheNodeStops() {
        pause(4000);
        CompletableFuture<QuorumState> answer = node.quorum.settledState();

        node.quorum.detach();

        assertEquals(QuorumState.UNDECIDED, answer.getNow(null));
    }

    @Test
    void O12_suspendEndsTheLeaseAndCountsAsAPause() {
        cluster.loop.suspendMillis(3000);
        assertFalse(node.quorum.state().quorate());

        grant(-60_000, 0); // the ring discards its promises
        cluster.advance(999);
        assertNotified(true);

        cluster.advance(1);
        assertNotified(true, false);
    }

    @Test
    void leaseOfANewerRingDoesNotReviveTheOldDecision() {
        cluster.advance(4000);

        grant(3000, node.ringId().sequence() + 1);
        assertFalse(node.quorum.state().quorate());

        cluster.ring(List.of(1, 2, 3));
        assertTrue(node.quorum.state().quorate());
    }

    @Test
    void endsTheLeaseOfItsListenersWhenItIsDetached() {
        List<Lease> leases = new ArrayList<>();
        node.quorum.lease().addListener(leases::add);

        node.quorum.detach();

        long nowNanos = cluster.loop.nanoTime();
        assertEquals(
                List.of(false, true),
                leases.stream().map(lease -> lease.hasEnded(nowNanos)).toList());
    }

    @Test
    void reportsTheVotesBeforeTheFirstRingAndAfterAReload() {
        VoteCluster weighted = new VoteCluster(VoteSettings.votes(3, 1, 1), Path.of("no-such-directory"));
        assertEquals(new Votes(Rule.MAJORITY, Map.of(1, 3L, 2, 1L, 3, 1L), 3, 0), weighted.start(2).reportedVotes);

        cluster.reload(VoteSettings.votes(1, 2, 4));

        assertEquals(new Votes(Rule.MAJORITY, Map.of(1, 1L, 2, 2L, 3, 4L), 4, 0), node.reportedVotes);
    }

    @Test
    void reportsEveryRuleThatLetsLessThanAMajorityBeQuorate() {
        assertEquals(Rule.TWO_NODE, reportedBy(VoteSettings.nodes(2).twoNode()).rule());
        assertEquals(2, reportedBy(VoteSettings.nodes(2).twoNode()).majority());
        assertEquals(
                Rule.TIE_BREAKER, reportedBy(VoteSettings.nodes(4).lowest()).rule());
        assertEquals(
                Rule.TIE_BREAKER,
                reportedBy(VoteSettings.nodes(3).lastManStanding()).rule());
        assertEquals(Rule.DEVICE, reportedBy(VoteSettings.nodes(2).device(1L)).rule());
        assertEquals(30_000, reportedBy(VoteSettings.nodes(2).device(1L)).deviceWaitMillis());
    }

    private static Votes reportedBy(VoteSettings settings) {
        return VoteCluster.allUp(settings).node(1).reportedVotes;
    }
}
