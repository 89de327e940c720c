package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.CLUSTER_ID;
import static carousel.blocks.internal.raft.ScriptedMember.campaigns;
import static carousel.blocks.internal.raft.ScriptedMember.empty;
import static carousel.blocks.internal.raft.ScriptedMember.entry;
import static carousel.blocks.internal.raft.ScriptedMember.first;
import static carousel.blocks.internal.raft.ScriptedMember.outcome;
import static carousel.blocks.internal.raft.ScriptedMember.stored;
import static carousel.blocks.internal.raft.ScriptedMember.voterIds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.Revisions;
import carousel.blocks.internal.raft.message.RaftMessage.Continue;
import carousel.blocks.internal.raft.message.RaftMessage.Requests;
import carousel.blocks.internal.raft.message.RaftMessage.Vote;
import carousel.blocks.internal.raft.message.RaftMessage.VoteRequest;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.Voters;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule for bootstrapping a group on its own. */
class BootstrapRulesTest {
    @Test
    void Z9_bootstrapNeedsAllVotersPresent() {
        ScriptedMember member = empty(voterIds(3).voters()).start(2, 4);
        member.advance(6000);
        assertFalse(campaigns(member));

        member.setPeers(2, 3, 4);

        assertTrue(campaigns(member));
    }

    /** Returns an empty member among all voters. It has met a member with a state, which has left again. */
    private static ScriptedMember witness() {
        ScriptedMember member = empty(voterIds(3).voters());
        member.peer(4).inGeneration(CLUSTER_ID, voterIds(3)).last = new LogPosition(1, 3);
        member.start(2, 3, 4).setPeers(2, 3);
        member.advance(6000);
        return member;
    }

    @Test
    void Z9_memberThatHasSeenAStateBootstrapsOnlyForAnEmptyStart() {
        ScriptedMember member = witness();
        assertEquals("INVALID", outcome(member.recover(Replica::continueAfterLoss)));
        member.peer(2).send(new Continue(LogPosition.NONE, false));
        assertFalse(campaigns(member));

        var _ = member.recover(Replica::startEmpty);

        assertTrue(campaigns(member));
    }

    @Test
    void Z9_stateThatAnotherMemberHasSeenPreventsABootstrap() {
        ScriptedMember member = empty(voterIds(3).voters());
        member.peer(3).hasSeenState = true;
        member.start(2, 3).advance(6000);

        assertFalse(campaigns(member));
        assertTrue(member.status().reason().contains("call startEmpty()"), member.status()::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void Z9_memberThatHasSeenAStateVotesForABootstrapOnlyAfterAnEmptyStart(boolean isRequested) {
        ScriptedMember member = witness();
        ScriptedPeer bootstrapper = member.peer(2);
        bootstrapper.send(new Continue(LogPosition.NONE, isRequested));

        bootstrapper.send(new VoteRequest(
                bootstrapper.process,
                5,
                LogPosition.NONE,
                false,
                List.of(member.lastReport().identity())));

        assertEquals(isRequested, bootstrapper.hasReceived(Vote.class));
    }

    @Test
    void Z9_emptyStartNeedsAMajorityAndNeverDiscardsAReachableState() {
        assertEquals("INVALID", outcome(empty(voterIds(3).voters()).start().recover(Replica::startEmpty)));
        ScriptedMember member = empty(voterIds(3).voters());
        member.peer(4).inGeneration(CLUSTER_ID, voterIds(3)).last = new LogPosition(1, 3);

        assertEquals("INVALID", outcome(member.start(2, 3, 4).recover(Replica::startEmpty)));
    }

    @Test
    void Z9_bootstrapNeedsTheVoteOfEveryInitialVoter() {
        ScriptedMember member = empty(voterIds(3).voters()).start(2, 3);
        member.offerElection();

        member.peer(2).vote();
        assertFalse(member.isLeader());
        member.peer(3).vote();

        assertEquals(
                List.of(member.lastReport().identity(), 102L, 103L),
                List.copyOf(member.configuration().voterIds().values()));
        assertEquals(member.configuration().clusterId(), member.start().clusterId());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void Z9_bootstrapWaitsUntilEveryMemberHasReadItsDiskAndReported(boolean isLoading) {
        ScriptedMember member = empty(voterIds(3).voters()).start(2, 3);
        member.setGroup(List.of(), 2, 3, 4);
        member.peer(4).identity = 0;
        if (isLoading) {
            member.peer(4).report();
        }

        for (int node : List.of(2, 3)) {
            member.peer(node).hasLeader = false;
            member.peer(node).report();
        }

        assertFalse(member.peer(2).hasReceived(VoteRequest.class));
    }

    @Test
    void Z9_bootstrapIsAbandonedIfAMemberWithAClusterIdAppears() {
        ScriptedMember member = empty(voterIds(3).voters()).start(2, 3, 4);
        member.offerElection();
        member.peer(2).vote();

        member.peer(4).clusterId = CLUSTER_ID;
        member.peer(4).report();
        member.peer(3).vote();

        assertEquals(ClusterId.NONE, member.clusterId());
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void Z9_bootstrapNeedsAMajorityWithTheSameVoters(int dissenters, boolean isBootstrapped) {
        ScriptedMember member = empty(voterIds(3).voters());
        IntStream.range(4 - dissenters, 4)
                .forEach(node -> member.peer(node).initialVoters = voterIds(5).voters());

        member.start(2, 3).offerElection();

        assertEquals(isBootstrapped, member.term() > 0);
    }

    @Test
    void Z9_memberThatIsNoVoterBootstrapsNothing() {
        assertFalse(campaigns(empty(Voters.of(List.of(2, 3))).start(2, 3)));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true", "3, true", "0, true"})
    void Z9_smallerSizeWithAMajorityGoesFirst(int otherSize, boolean isBootstrapped) {
        ScriptedMember member = empty(Voters.anyNodes(3));
        member.peer(3).initialVoters = Voters.anyNodes(otherSize);

        assertEquals(isBootstrapped, campaigns(member.start(2, 3)));
    }

    @ParameterizedTest
    @CsvSource({"false, 3, true", "true, 3, false", "false, 4, false"})
    void Z9_absentVoterIsSkippedOnlyIfItsNodeRunsNoMemberAndCanHaveNoDisk(
            boolean hasDisk, int ringNode, boolean isBootstrapped) {
        ScriptedMember member = empty(voterIds(3).voters());
        member.hasDisk = hasDisk;
        member.start(2).setRing(2, ringNode);
        assertFalse(campaigns(member));

        member.advance(5200);

        assertEquals(isBootstrapped, campaigns(member));
    }

    @Test
    void Z9_nothingFollowsTheBootstrapEntryBeforeItsCommit() {
        ScriptedMember member = empty(voterIds(3).voters()).start(2, 3).elect();

        member.peer(2).send(new Requests(List.of((Command) entry(1).payload())));
        assertEquals("1", member.terms());
        member.peer(2).acknowledge(1);
        assertEquals(1, member.logged(Command.class).size());
    }

    @ParameterizedTest
    @CsvSource({"1, 3, true", "1, 4, false", "2, 3, false"})
    void Z9_onlyABootstrapWithoutStateIsForgottenAndOnlyAmongAllVoters(
            int entries, int otherNode, boolean isForgotten) {
        ScriptedMember member = entries == 1 ? stored(1, 0, first(3)) : stored(1, 0, first(3), entry(1));
        IntStream.of(2, otherNode).forEach(node -> member.peer(node).loseData());

        member.start(2, otherNode);

        assertEquals(isForgotten, member.log().isEmpty());
    }

    @Test
    void Z9_bootstrapIsKeptIfAPeerHasMoreOfItsClusterId() {
        ScriptedMember member = stored(1, 0, first(5));
        IntStream.of(2, 3, 4).forEach(node -> member.peer(node).loseData());
        member.peer(5).last = new LogPosition(1, 2);

        assertEquals("1", member.start(2, 3, 4, 5).terms());
    }

    /** Lets an empty member join a bootstrap whose leader on node 2 then restarts without having stored it. */
    private static void interruptBootstrap(ScriptedMember member) {
        ScriptedPeer bootstrapper = member.peer(2);
        bootstrapper.clusterId = CLUSTER_ID;
        bootstrapper.configuration = voterIds(3);
        bootstrapper.lead(1);
        assertEquals(CLUSTER_ID, member.clusterId());
        bootstrapper.isLeader = false;
        bootstrapper.forgetClusterId().report();
    }

    @ParameterizedTest
    @CsvSource({"3, true", "4, false"})
    void Z9_memberWithoutVotersForgetsABootstrapOnceTheVotersOfAnotherArePresent(int otherVoter, boolean isForgotten) {
        ScriptedMember member = empty(Voters.NONE);
        member.peer(2).initialVoters = Voters.of(List.of(2, otherVoter));

        interruptBootstrap(member.start(2, 3));

        assertEquals(isForgotten, member.clusterId().isNone());
    }

    @ParameterizedTest
    @CsvSource({"3, false", "4, true"})
    void Z9_bootstrapIsKeptOnlyIfAVoterHasItsEntry(int nodeWithEntry, boolean isForgotten) {
        ScriptedMember member = empty(voterIds(3).voters());
        member.peer(nodeWithEntry).clusterId = CLUSTER_ID;
        member.peer(nodeWithEntry).configuration = voterIds(3);

        interruptBootstrap(member.start(2, 3, 4));

        assertEquals(isForgotten, member.clusterId().isNone());
    }

    @Test
    void Z9_learnerForgetsABootstrapEntryThatNoVoterHas() {
        ScriptedMember member = stored(1, 0, new RaftEntry(1, voterIds(3).withoutVoter(1)));
        IntStream.of(2, 3).forEach(node -> member.peer(node).forgetClusterId());

        assertEquals("", member.start(2, 3).terms());
    }

    @Test
    void Z9_groupWithOnlyASizeHasNoMoreVotersThanThat() {
        ScriptedMember member = empty(Voters.anyNodes(2)).start(2, 3).elect();

        assertEquals(Set.of(1, 2), member.configuration().voterIds().keySet());
    }

    @Test
    void Z15_firstRevisionsFollowTheLatestClockAmongTheMembers() {
        ScriptedMember member = empty(voterIds(3).voters());
        member.peer(3).clockMillis = member.clockMillis() + 5000;

        member.start(2, 3).elect();

        assertEquals(
                Revisions.newBase(member.peer(3).clockMillis, 0, 0),
                member.configuration().revisions().base());
    }

    @ParameterizedTest
    @CsvSource({"7, 1001, true", "7, 999, false", "8, 999, true", "8, 1001, false"})
    void Z12_ofTwoLeadersJoinsTheNewerGenerationOrTheOlderOrigin(long origin, long generation, boolean isJoined) {
        ScriptedMember member = empty(Voters.NONE);
        member.peer(2).clusterId = CLUSTER_ID;
        member.peer(3).clusterId = new ClusterId(origin, generation);
        IntStream.of(2, 3).forEach(node -> member.peer(node).isLeader = true);
        member.open();
        member.stall("machine");
        member.setPeers(2, 3);

        member.resume();

        assertEquals(member.peer(isJoined ? 3 : 2).clusterId, member.clusterId());
    }

    @ParameterizedTest
    @CsvSource({"1, 2, true", "1, 1, false", "2, 2, false"})
    void Z12_leavesABootstrapForAnotherOriginOnlyIfThatAloneHasState(long ownSide, long otherSide, boolean isJoined) {
        ScriptedMember member = stored(1, 0, first(3));
        member.peer(2).last = new LogPosition(1, ownSide);
        ScriptedPeer other = member.peer(4);
        other.clusterId = new ClusterId(8, 2000);
        other.last = new LogPosition(1, otherSide);
        member.start(2, 4);

        other.lead(1);

        assertEquals(isJoined ? other.clusterId : CLUSTER_ID, member.clusterId());
    }
}
