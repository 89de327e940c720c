package carousel.blocks.internal.replication.raft;

import static carousel.blocks.internal.replication.raft.ScriptedMember.LINEAGE;
import static carousel.blocks.internal.replication.raft.ScriptedMember.campaigns;
import static carousel.blocks.internal.replication.raft.ScriptedMember.empty;
import static carousel.blocks.internal.replication.raft.ScriptedMember.entry;
import static carousel.blocks.internal.replication.raft.ScriptedMember.first;
import static carousel.blocks.internal.replication.raft.ScriptedMember.outcome;
import static carousel.blocks.internal.replication.raft.ScriptedMember.seats;
import static carousel.blocks.internal.replication.raft.ScriptedMember.stored;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.replication.log.Lineage;
import carousel.blocks.internal.replication.log.LogPosition;
import carousel.blocks.internal.replication.log.Payload.Command;
import carousel.blocks.internal.replication.log.RaftEntry;
import carousel.blocks.internal.replication.log.Stamps;
import carousel.blocks.internal.replication.message.RaftMessage.Continue;
import carousel.blocks.internal.replication.message.RaftMessage.Requests;
import carousel.blocks.internal.replication.message.RaftMessage.Vote;
import carousel.blocks.internal.replication.message.RaftMessage.VoteRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule for founding a group on its own. */
class FoundingRulesTest {
    @Test
    void Z9_foundingNeedsAllVotersPresent() {
        ScriptedMember member = empty(seats(3).voters()).start(2, 4);
        member.advance(6000);
        assertFalse(campaigns(member));

        member.setPeers(2, 3, 4);

        assertTrue(campaigns(member));
    }

    /** Returns an empty member among all voters. It has met a member with a state, which has left again. */
    private static ScriptedMember witness() {
        ScriptedMember member = empty(seats(3).voters());
        member.peer(4).inGeneration(LINEAGE, seats(3)).last = new LogPosition(1, 3);
        member.start(2, 3, 4).setPeers(2, 3);
        member.advance(6000);
        return member;
    }

    @Test
    void Z9_memberThatHasSeenAStateFoundsOnlyForAnEmptyStart() {
        ScriptedMember member = witness();
        assertEquals("INVALID", outcome(member.recover(Replica::continueAfterLoss)));
        member.peer(2).send(new Continue(LogPosition.NONE, false));
        assertFalse(campaigns(member));

        var _ = member.recover(Replica::startEmpty);

        assertTrue(campaigns(member));
    }

    @Test
    void Z9_stateThatAnotherMemberHasSeenPreventsAFounding() {
        ScriptedMember member = empty(seats(3).voters());
        member.peer(3).hasSeenState = true;
        member.start(2, 3).advance(6000);

        assertFalse(campaigns(member));
        assertTrue(member.status().reason().contains("call startEmpty()"), member.status()::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void Z9_memberThatHasSeenAStateVotesForAFoundingOnlyAfterAnEmptyStart(boolean isRequested) {
        ScriptedMember member = witness();
        ScriptedPeer founder = member.peer(2);
        founder.send(new Continue(LogPosition.NONE, isRequested));

        founder.send(new VoteRequest(
                founder.process,
                5,
                LogPosition.NONE,
                false,
                List.of(member.lastReport().identity())));

        assertEquals(isRequested, founder.hasReceived(Vote.class));
    }

    @Test
    void Z9_emptyStartNeedsAMajorityAndNeverDiscardsAReachableState() {
        assertEquals("INVALID", outcome(empty(seats(3).voters()).start().recover(Replica::startEmpty)));
        ScriptedMember member = empty(seats(3).voters());
        member.peer(4).inGeneration(LINEAGE, seats(3)).last = new LogPosition(1, 3);

        assertEquals("INVALID", outcome(member.start(2, 3, 4).recover(Replica::startEmpty)));
    }

    @Test
    void Z9_foundingNeedsTheVoteOfEveryFounder() {
        ScriptedMember member = empty(seats(3).voters()).start(2, 3);
        member.offerElection();

        member.peer(2).vote();
        assertFalse(member.isLeader());
        member.peer(3).vote();

        assertEquals(
                List.of(member.lastReport().identity(), 102L, 103L),
                List.copyOf(member.configuration().seats().values()));
        assertEquals(member.configuration().lineage(), member.start().lineage());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void Z9_foundingWaitsUntilEveryMemberHasReadItsDiskAndReported(boolean isLoading) {
        ScriptedMember member = empty(seats(3).voters()).start(2, 3);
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
    void Z9_foundingIsAbandonedIfAMemberWithALineageAppears() {
        ScriptedMember member = empty(seats(3).voters()).start(2, 3, 4);
        member.offerElection();
        member.peer(2).vote();

        member.peer(4).lineage = LINEAGE;
        member.peer(4).report();
        member.peer(3).vote();

        assertEquals(Lineage.NONE, member.lineage());
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void Z9_foundingNeedsAMajorityWithTheSameVoters(int dissenters, boolean isFounded) {
        ScriptedMember member = empty(seats(3).voters());
        IntStream.range(4 - dissenters, 4).forEach(node -> member.peer(node).founders = seats(5).voters());

        member.start(2, 3).offerElection();

        assertEquals(isFounded, member.term() > 0);
    }

    @Test
    void Z9_memberThatIsNoVoterFoundsNothing() {
        assertFalse(campaigns(empty(Voters.of(List.of(2, 3))).start(2, 3)));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true", "3, true", "0, true"})
    void Z9_smallerSizeWithAMajorityGoesFirst(int otherSize, boolean isFounded) {
        ScriptedMember member = empty(Voters.anyNodes(3));
        member.peer(3).founders = Voters.anyNodes(otherSize);

        assertEquals(isFounded, campaigns(member.start(2, 3)));
    }

    @ParameterizedTest
    @CsvSource({"false, 3, true", "true, 3, false", "false, 4, false"})
    void Z9_absentVoterIsSkippedOnlyIfItsNodeRunsNoMemberAndCanHaveNoDisk(
            boolean hasDisk, int ringNode, boolean isFounded) {
        ScriptedMember member = empty(seats(3).voters());
        member.hasDisk = hasDisk;
        member.start(2).setRing(2, ringNode);
        assertFalse(campaigns(member));

        member.advance(5200);

        assertEquals(isFounded, campaigns(member));
    }

    @Test
    void Z9_nothingFollowsTheFoundingEntryBeforeItsCommit() {
        ScriptedMember member = empty(seats(3).voters()).start(2, 3).elect();

        member.peer(2).send(new Requests(List.of((Command) entry(1).payload())));
        assertEquals("1", member.terms());
        member.peer(2).acknowledge(1);
        assertEquals(1, member.logged(Command.class).size());
    }

    @ParameterizedTest
    @CsvSource({"1, 3, true", "1, 4, false", "2, 3, false"})
    void Z9_onlyAFoundingWithoutStateIsForgottenAndOnlyAmongAllVoters(int entries, int otherNode, boolean isForgotten) {
        ScriptedMember member = entries == 1 ? stored(1, 0, first(3)) : stored(1, 0, first(3), entry(1));
        IntStream.of(2, otherNode).forEach(node -> member.peer(node).loseData());

        member.start(2, otherNode);

        assertEquals(isForgotten, member.log().isEmpty());
    }

    @Test
    void Z9_foundingIsKeptIfAPeerHasMoreOfItsLineage() {
        ScriptedMember member = stored(1, 0, first(5));
        IntStream.of(2, 3, 4).forEach(node -> member.peer(node).loseData());
        member.peer(5).last = new LogPosition(1, 2);

        assertEquals("1", member.start(2, 3, 4, 5).terms());
    }

    /** Lets an empty member join a founding whose leader on node 2 then restarts without having stored it. */
    private static void interruptFounding(ScriptedMember member) {
        ScriptedPeer founder = member.peer(2);
        founder.lineage = LINEAGE;
        founder.configuration = seats(3);
        founder.lead(1);
        assertEquals(LINEAGE, member.lineage());
        founder.isLeader = false;
        founder.forgetLineage().report();
    }

    @ParameterizedTest
    @CsvSource({"3, true", "4, false"})
    void Z9_memberWithoutVotersForgetsAFoundingOnceTheVotersOfAnotherArePresent(int otherVoter, boolean isForgotten) {
        ScriptedMember member = empty(Voters.NONE);
        member.peer(2).founders = Voters.of(List.of(2, otherVoter));

        interruptFounding(member.start(2, 3));

        assertEquals(isForgotten, member.lineage().isNone());
    }

    @ParameterizedTest
    @CsvSource({"3, false", "4, true"})
    void Z9_foundingIsKeptOnlyIfTheHolderOfASeatHasItsEntry(int nodeWithEntry, boolean isForgotten) {
        ScriptedMember member = empty(seats(3).voters());
        member.peer(nodeWithEntry).lineage = LINEAGE;
        member.peer(nodeWithEntry).configuration = seats(3);

        interruptFounding(member.start(2, 3, 4));

        assertEquals(isForgotten, member.lineage().isNone());
    }

    @Test
    void Z9_memberWithoutASeatForgetsAFoundingEntryThatNoVoterHas() {
        ScriptedMember member = stored(1, 0, new RaftEntry(1, seats(3).withoutVoter(1)));
        IntStream.of(2, 3).forEach(node -> member.peer(node).forgetLineage());

        assertEquals("", member.start(2, 3).terms());
    }

    @Test
    void Z9_groupWithOnlyASizeHasNoMoreSeatsThanThat() {
        ScriptedMember member = empty(Voters.anyNodes(2)).start(2, 3).elect();

        assertEquals(Set.of(1, 2), member.configuration().seats().keySet());
    }

    @Test
    void Z15_firstStampsFollowTheLatestClockAmongTheMembers() {
        ScriptedMember member = empty(seats(3).voters());
        member.peer(3).clockMillis = member.clockMillis() + 5000;

        member.start(2, 3).elect();

        assertEquals(
                Stamps.newBase(member.peer(3).clockMillis, 0, 0),
                member.configuration().stamps().base());
    }

    @ParameterizedTest
    @CsvSource({"7, 1001, true", "7, 999, false", "8, 999, true", "8, 1001, false"})
    void Z12_ofTwoLeadersJoinsTheNewerGenerationOrTheOlderOrigin(long origin, long generation, boolean isJoined) {
        ScriptedMember member = empty(Voters.NONE);
        member.peer(2).lineage = LINEAGE;
        member.peer(3).lineage = new Lineage(origin, generation);
        IntStream.of(2, 3).forEach(node -> member.peer(node).isLeader = true);
        member.open();
        member.stall("machine");
        member.setPeers(2, 3);

        member.resume();

        assertEquals(member.peer(isJoined ? 3 : 2).lineage, member.lineage());
    }

    @ParameterizedTest
    @CsvSource({"1, 2, true", "1, 1, false", "2, 2, false"})
    void Z12_leavesAFoundingForAnotherOriginOnlyIfThatAloneHasState(long ownSide, long otherSide, boolean isJoined) {
        ScriptedMember member = stored(1, 0, first(3));
        member.peer(2).last = new LogPosition(1, ownSide);
        ScriptedPeer other = member.peer(4);
        other.lineage = new Lineage(8, 2000);
        other.last = new LogPosition(1, otherSide);
        member.start(2, 4);

        other.lead(1);

        assertEquals(isJoined ? other.lineage : LINEAGE, member.lineage());
    }
}
