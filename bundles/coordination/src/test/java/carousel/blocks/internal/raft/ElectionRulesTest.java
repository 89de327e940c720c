package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.CLUSTER_ID;
import static carousel.blocks.internal.raft.ScriptedMember.empty;
import static carousel.blocks.internal.raft.ScriptedMember.entry;
import static carousel.blocks.internal.raft.ScriptedMember.first;
import static carousel.blocks.internal.raft.ScriptedMember.identityOf;
import static carousel.blocks.internal.raft.ScriptedMember.stored;
import static carousel.blocks.internal.raft.ScriptedMember.voterIds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.SimulatedDisk;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.message.RaftMessage.Heartbeat;
import carousel.blocks.internal.raft.message.RaftMessage.Vote;
import carousel.blocks.internal.raft.message.RaftMessage.VoteRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule for terms, votes and campaigns on its own. */
class ElectionRulesTest {
    private static final LogPosition LAST = new LogPosition(2, 3);

    /** Returns one of three voters in term 2, whose log ends at {@link #LAST}. */
    private static ScriptedMember voter() {
        return stored(2, 1, first(3), entry(1), entry(2)).start(2, 3);
    }

    private static ScriptedMember candidateOfFive() {
        ScriptedMember member = stored(2, 1, first(5), entry(1), entry(2)).start(2, 3, 4, 5);
        member.offerElection();
        return member;
    }

    private static boolean getsVote(ScriptedPeer candidate, long term, LogPosition last) {
        candidate.send(new VoteRequest(candidate.process, term, last, false, List.of(identityOf(1))));
        return candidate.hasReceived(Vote.class);
    }

    @Test
    void Z1_identityLivesAsLongAsTheData() {
        ScriptedMember member = empty(voterIds(3).voters()).start();
        long identity = member.lastReport().identity();

        assertEquals(identity, member.start().lastReport().identity());
        member.disk = new SimulatedDisk();
        assertNotEquals(identity, member.start().lastReport().identity());
    }

    @ParameterizedTest
    @CsvSource({"2, 3, true", "2, 4, true", "3, 1, true", "2, 2, false", "1, 9, false"})
    void Z3_votesOnlyForALogThatIsAtLeastAsUpToDate(long lastTerm, long lastIndex, boolean isGranted) {
        ScriptedMember member = voter();

        assertEquals(isGranted, getsVote(member.peer(2), 4, new LogPosition(lastTerm, lastIndex)));
        assertEquals(4, member.term());
    }

    @Test
    void Z3_votesOncePerTerm() {
        ScriptedMember member = voter();

        assertTrue(getsVote(member.peer(2), 3, LAST));
        assertFalse(getsVote(member.peer(3), 3, LAST));
        assertTrue(getsVote(member.peer(3), 4, LAST));
    }

    @Test
    void Z3_votesOnceInATermThatAReportHasIntroduced() {
        ScriptedMember member = voter();
        member.peer(2).inTerm(3).report();

        assertFalse(getsVote(member.peer(3), 2, LAST));
        assertTrue(getsVote(member.peer(2), 3, LAST));
        assertFalse(getsVote(member.peer(3), 3, LAST));
    }

    @Test
    void Z3_restartDoesNotRestoreAUsedVote() {
        ScriptedMember member = voter();
        assertTrue(getsVote(member.peer(2), 3, LAST));

        member.start(2, 3);

        assertEquals(3, member.term());
        assertFalse(getsVote(member.peer(3), 3, LAST));
    }

    @Test
    void Z3_joiningAClusterIdDoesNotRestoreAUsedVote() {
        ScriptedMember member = empty(voterIds(3).voters()).start(2, 3);
        member.peer(3).send(new VoteRequest(1, 3, LAST, false, List.of()));
        member.peer(2).clusterId = CLUSTER_ID;
        member.peer(2).configuration = voterIds(3);
        member.peer(2).lead(3);
        assertEquals(CLUSTER_ID, member.clusterId());
        member.setPeers(3);

        ScriptedPeer late = member.peer(3);
        late.clusterId = CLUSTER_ID;
        late.send(new VoteRequest(
                late.process, 3, LAST, false, List.of(member.lastReport().identity())));

        assertFalse(late.hasReceived(Vote.class));
    }

    @Test
    void Z3_castsNoVoteInATermThatHasALeader() {
        ScriptedMember member = voter();
        member.peer(2).lead(3);

        assertFalse(getsVote(member.peer(3), 3, LAST));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void Z3_votesOnlyWhenTheTermIsDurable(boolean isTermReportedFirst) {
        ScriptedMember member = voter();
        member.stall("disk");
        member.peer(2).inTerm(isTermReportedFirst ? 3 : 2).report();

        assertFalse(getsVote(member.peer(2), 3, LAST));
        member.resume();
        assertEquals(
                List.of(new Vote(member.peer(2).process, 3, identityOf(1))),
                member.peer(2).take(Vote.class));
    }

    @Test
    void Z3_promisesNothingBeforeItHasReadItsDisk() {
        ScriptedMember member = stored(5, 1, first(3), entry(1));
        member.open();
        member.stall("machine");
        member.setPeers(2, 3);

        member.peer(2).send(new VoteRequest(member.peer(2).process, 3, LAST, false, List.of(0L, identityOf(1))));
        member.resume();

        assertFalse(member.peer(2).hasReceived(Vote.class));
        assertEquals(5, member.start().term());
    }

    @Test
    void Z3_votesOnlyIfTheRequestNamesItsIdentity() {
        ScriptedPeer candidate = voter().peer(2);

        candidate.send(new VoteRequest(candidate.process, 3, LAST, false, List.of(identityOf(3))));

        assertFalse(candidate.hasReceived(Vote.class));
    }

    @ParameterizedTest
    @CsvSource({"8, 1000, false, false", "8, 1000, true, false", "7, 999, false, false", "7, 999, true, true"})
    void Z3_votesAcrossClusterIdsOnlyAfterALossInItsOwnOrigin(
            long origin, long generation, boolean isAfterLoss, boolean isGranted) {
        ScriptedPeer candidate = voter().peer(2);
        candidate.clusterId = new ClusterId(origin, generation);

        candidate.send(new VoteRequest(candidate.process, 3, LAST, isAfterLoss, List.of(identityOf(1))));

        assertEquals(isGranted, candidate.hasReceived(Vote.class));
    }

    @ParameterizedTest
    @CsvSource({"3, true, 3", "2, false, 2"})
    void Z11_votesInANewGenerationThatItHasYetToJoinUnlessItsLogIsNewer(long lastIndex, boolean isGranted, long term) {
        ScriptedMember member = voter();
        member.peer(2).clusterId = new ClusterId(CLUSTER_ID.origin(), 2000);

        assertEquals(isGranted, getsVote(member.peer(2), 3, new LogPosition(2, lastIndex)));
        assertEquals(term, member.term());
    }

    @Test
    void Z3_candidateNeedsAMajorityOfDifferentVoters() {
        ScriptedMember member = candidateOfFive();
        Vote vote = new Vote(member.process(), 3, identityOf(2));

        member.peer(2).send(vote);
        member.peer(2).send(vote);
        assertFalse(member.isLeader());
        member.peer(3).vote();
        assertTrue(member.isLeader());
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 0", "0, -1, 0", "0, 1, 0", "0, 0, 1000"})
    void Z3_voteCountsOnlyForItsProcessItsTermAndAVoter(long processOffset, long termOffset, long identityOffset) {
        ScriptedMember member = candidateOfFive();
        member.peer(2).vote();

        member.peer(3).send(new Vote(member.process() + processOffset, 3 + termOffset, identityOf(3) + identityOffset));

        assertFalse(member.isLeader());
    }

    @Test
    void Z3_candidateNeedsItsOwnDurableVote() {
        ScriptedMember member = voter();
        member.stall("disk");
        member.offerElection();

        member.peer(2).vote();
        member.peer(3).vote();
        assertFalse(member.isLeader());
        member.resume();
        assertTrue(member.isLeader());
    }

    @Test
    void Z3_votesThatArriveInALaterTermElectNoLeader() {
        ScriptedMember member = candidateOfFive();
        member.peer(2).vote();
        member.peer(4).inTerm(4).acknowledge(0);

        member.peer(3).vote();

        assertFalse(member.isLeader());
    }

    @Test
    void Z3_campaignIsVoidIfTheLogChangesBeforeTheOwnVote() {
        ScriptedMember member = stored(2, 1, first(3), entry(1), entry(2));
        member.hasDatagrams = false;
        member.open();
        member.setGroup(List.of(), 2, 3);
        member.isRingStalled = true;
        member.offerElection();
        VoteRequest request = member.peer(3).takeLast(VoteRequest.class);

        member.peer(2).append(2, 3, 1, entry(2));
        member.resume();
        member.peer(3).send(new Vote(request.process(), request.term(), identityOf(3)));

        assertFalse(member.isLeader());
    }

    @Test
    void Z3_eachCampaignHasATermAboveAllKnownOnes() {
        ScriptedMember member = stored(2, 1, first(3), entry(1), entry(2));
        member.peer(3).inTerm(6).clusterId = new ClusterId(CLUSTER_ID.origin(), 999);
        member.peer(4).inTerm(20).clusterId = new ClusterId(8, 1000);
        member.start(2, 3, 4).offerElection();
        assertEquals(7, member.peer(2).takeLast(VoteRequest.class).term());

        member.advance(2000);

        assertEquals(8, member.peer(2).takeLast(VoteRequest.class).term());
    }

    @Test
    void Z3_termIsNotUsedAgainEvenIfTheOwnRequestHasNotArrived() {
        ScriptedMember member = stored(2, 1, first(3), entry(1), entry(2));
        member.hasDatagrams = false;
        member.open();
        member.setGroup(List.of(), 2, 3);
        member.isRingStalled = true;
        member.offerElection();
        assertEquals(3, member.peer(2).takeLast(VoteRequest.class).term());

        member.setRing(2, 3);
        member.settle();

        assertEquals(4, member.peer(2).takeLast(VoteRequest.class).term());
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "2, 4"})
    void Z19_waitsOnlyForACandidateThatItHasVotedFor(long lastIndex, long termAfterwards) {
        ScriptedMember member = voter();
        getsVote(member.peer(2), 3, new LogPosition(2, lastIndex));

        member.offerElection();

        assertEquals(termAfterwards, member.term());
    }

    @Test
    void Z3_learnerDoesNotCampaign() {
        RaftEntry removal = new RaftEntry(1, voterIds(4).withoutVoter(1));
        RaftEntry later = new RaftEntry(1, voterIds(4).withoutVoter(1).withChanging(true));
        for (ScriptedMember member : List.of(stored(1, 2, first(4), removal), stored(1, 2, first(4), removal, later))) {
            member.start(2, 3, 4).offerElection();

            assertFalse(member.peer(2).hasReceived(VoteRequest.class));
        }
    }

    @ParameterizedTest
    @CsvSource({"4, 2", "5, 4"})
    void Z3_candidateWhoseRemovalIsUncommittedNeedsAllVotesFromFourVotersOn(int votersBefore, int needed) {
        ScriptedMember member = stored(
                1,
                1,
                first(votersBefore),
                new RaftEntry(1, voterIds(votersBefore).withoutVoter(1)));
        member.start(2, 3, 4, 5).offerElection();

        for (int node = 2; node < 2 + needed; node++) {
            assertFalse(member.isLeader());
            member.peer(node).vote();
        }

        assertTrue(member.isLeader());
    }

    @Test
    void Z19_campaignsOnlyWhenAMajorityLacksALeader() {
        ScriptedMember member = stored(2, 1, first(4), entry(2)).start(2, 3, 4, 5);
        for (int node : List.of(2, 5)) {
            member.peer(node).hasLeader = false;
            member.peer(node).report();
        }
        assertEquals(2, member.term());

        member.peer(3).hasLeader = false;
        member.peer(3).report();

        assertEquals(3, member.term());
    }

    @Test
    void Z19_leavesTheFirstSecondToAVoterWithANewerLog() {
        ScriptedMember member = voter();
        member.peer(2).last = new LogPosition(2, 4);
        member.offerElection();

        member.advance(800);
        assertEquals(2, member.term());
        member.advance(200);
        assertEquals(3, member.term());
    }

    @Test
    void Z19_missesItsLeaderAfterThreeUnansweredHeartbeats() {
        ScriptedMember member = voter();
        ScriptedPeer leader = member.peer(2).lead(2);

        member.advance(600);
        assertTrue(member.lastReport().extension().hasLeader());
        member.advance(200);
        assertFalse(member.lastReport().extension().hasLeader());
        leader.answer(leader.takeLast(Heartbeat.class));
        assertTrue(member.lastReport().extension().hasLeader());
    }

    @Test
    void Z19_onTheRingMissesALeaderThatAnswersNoRequestForFiveSeconds() {
        ScriptedMember member = stored(2, 1, first(3), entry(2));
        member.hasDatagrams = false;
        member.start(2, 3).peer(2).lead(member.term() + 1);

        member.advance(4800);
        assertTrue(member.lastReport().extension().hasLeader());
        member.advance(200);
        assertFalse(member.lastReport().extension().hasLeader());
    }

    @Test
    void leaderStepsDownInAHigherTermOfItsClusterId() {
        ScriptedMember member = voter().elect();
        member.peer(3).inTerm(9).clusterId = new ClusterId(8, 1000);
        member.peer(3).acknowledge(0);
        assertTrue(member.isLeader());

        member.peer(2).inTerm(4).acknowledge(0);

        assertFalse(member.isLeader());
        assertEquals(4, member.term());
    }

    @Test
    void leaderResignsWithoutAMajority() {
        ScriptedMember member = voter().elect();

        member.setPeers(2);
        assertTrue(member.isLeader());
        member.setPeers();
        assertFalse(member.isLeader());
    }

    @Test
    void followsOnlyALeaderOfItsTerm() {
        ScriptedMember member = voter();

        member.peer(2).lead(1);
        assertEquals(0, member.status().leader());
        member.peer(3).lead(2);
        assertEquals(3, member.status().leader());
    }

    @Test
    void ignoresAReportThatALaterOneHasOvertaken() {
        ScriptedMember member = voter();
        ScriptedPeer peer = member.peer(2);
        peer.report();

        peer.reportSequence--;
        peer.lead(2);

        assertEquals(0, member.status().leader());
    }

    @Test
    void ignoresTheReportOfAMemberThatHasLeft() {
        ScriptedMember member = voter();
        member.setPeers(2);

        member.peer(3).lead(9);

        assertEquals(List.of(2L, 0), List.of(member.term(), member.status().leader()));
    }

    @Test
    void reportsItsFirstStateAndEachEntryWhileItMissesItsLeader() {
        ScriptedMember member = stored(1, 1, first(3)).start(2, 3);
        ScriptedPeer leader = member.peer(2).lead(1);

        leader.appendAndCommit(entry(1).payload());
        member.advance(200);
        assertEquals(2, member.lastReport().last().index());
        member.advance(600);
        leader.appendAndCommit(entry(1).payload());
        member.advance(200);
        assertEquals(3, member.lastReport().last().index());
    }
}
