package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.CLUSTER_ID;
import static carousel.blocks.internal.raft.ScriptedMember.REVISIONS;
import static carousel.blocks.internal.raft.ScriptedMember.REVISION_BASE;
import static carousel.blocks.internal.raft.ScriptedMember.campaigns;
import static carousel.blocks.internal.raft.ScriptedMember.committedStateOf;
import static carousel.blocks.internal.raft.ScriptedMember.empty;
import static carousel.blocks.internal.raft.ScriptedMember.entry;
import static carousel.blocks.internal.raft.ScriptedMember.first;
import static carousel.blocks.internal.raft.ScriptedMember.outcome;
import static carousel.blocks.internal.raft.ScriptedMember.stored;
import static carousel.blocks.internal.raft.ScriptedMember.voterIds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.Members;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.Revisions;
import carousel.blocks.internal.raft.log.TermHistory;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage.Commit;
import carousel.blocks.internal.raft.message.RaftMessage.Continue;
import carousel.blocks.internal.raft.message.RaftMessage.VoteRequest;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.Voters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule for lost data and for contradicting logs on its own. */
class ClusterIdRulesTest {
    private static final ClusterId NEXT_GENERATION = new ClusterId(CLUSTER_ID.origin(), 2000);

    /** Returns a voter with a committed log, of whose peers the given ones have restarted without their data. */
    private static ScriptedMember survivor(int voters, int... replaced) {
        ScriptedMember member = stored(1, 2, first(voters), entry(1));
        IntStream.of(replaced).forEach(node -> member.peer(node).loseData());
        return member;
    }

    @Test
    void Z10_takeoverNeedsAllSurvivorsAndSuccessorsAndPromotesThem() {
        ScriptedMember member = survivor(4, 3, 4).start(2, 3, 4);
        member.offerElection();

        member.peer(3).vote();
        member.peer(4).vote();
        assertFalse(member.isLeader());
        member.peer(2).vote();

        assertEquals(
                voterIds(4).withVoterId(3, 1103).withVoterId(4, 1104),
                member.log().get(2).payload());
    }

    @Test
    void Z10_noTakeoverIfTheReplacedVotersAreAMajority() {
        ScriptedMember member = survivor(3, 2, 3).start(2, 3);

        assertFalse(campaigns(member));
        assertEquals(State.STATE_LOST, member.status().state());
    }

    @Test
    void Z10_noTakeoverWhileAVoterIsAbsent() {
        assertFalse(campaigns(survivor(3, 2).start(2)));
    }

    @Test
    void Z10_noTakeoverWhileAVoterMayStillReport() {
        ScriptedMember member = survivor(2, 2);
        member.peer(2).identity = 0;

        assertFalse(campaigns(member.start(2)));
    }

    @ParameterizedTest
    @CsvSource({"2, false, true", "1, false, false", "2, true, false"})
    void Z10_takeoverNeedsACommittedConfigurationThatIsNotChanging(
            long commitIndex, boolean isChanging, boolean isPossible) {
        ScriptedMember member =
                stored(1, commitIndex, first(2), new RaftEntry(1, voterIds(2).withChanging(isChanging)));
        member.peer(2).loseData();

        assertEquals(isPossible, campaigns(member.start(2)));
    }

    @ParameterizedTest
    @CsvSource({"2, JOINING", "3, STATE_LOST"})
    void Z10_noTakeoverIfASuccessorHasANewerLogThanAllSurvivors(long successorIndex, State state) {
        ScriptedMember member = survivor(4, 4);
        member.peer(3).identity = 1103;
        member.peer(3).last = new LogPosition(1, successorIndex);

        assertEquals(state != State.STATE_LOST, campaigns(member.start(2, 3, 4)));
        assertEquals(state, member.status().state());
    }

    @Test
    void Z10_learnerTakesNothingOver() {
        ScriptedMember member = stored(1, 2, new RaftEntry(1, voterIds(3).withoutVoter(1)), entry(1));
        member.peer(3).loseData();

        assertFalse(campaigns(member.start(2, 3)));
    }

    @Test
    void Z10_memberOfAnotherClusterIdIsNoSuccessor() {
        ScriptedMember member = survivor(2, 2);
        member.peer(2).clusterId = new ClusterId(8, 1000);

        assertFalse(campaigns(member.start(2)));
    }

    @ParameterizedTest
    @CsvSource({"true, JOINING", "false, STATE_LOST"})
    void Z10_removedVoterExpectsATakeoverOnlyIfTheSurvivorKnowsOfTheCommit(boolean isKnown, State state) {
        ScriptedMember member =
                stored(1, 2, first(3), new RaftEntry(1, voterIds(3).withoutVoter(1)));
        member.peer(2).isConfigurationCommitted = isKnown;
        member.peer(3).loseData();

        assertEquals(state, member.start(2, 3).status().state());
    }

    @Test
    void Z11_majorityThatOnlyALearnerKnowsOfDoesNotHideALoss() {
        VoterConfiguration filled = voterIds(4).withoutVoter(1);
        VoterConfiguration vacant = filled.withVacancy(4).withChanging(true);
        ScriptedMember member = stored(1, 1, new RaftEntry(1, vacant), new RaftEntry(1, filled));
        for (int node : List.of(2, 4)) {
            member.peer(node).configuration = vacant;
            member.peer(node).last = new LogPosition(1, 1);
        }
        member.peer(3).loseData();
        assertEquals(State.STATE_LOST, member.start(2, 3, 4).status().state());

        member.peer(2).send(new Continue(LogPosition.NONE, false));

        assertEquals(
                filled.withVoterId(3, 1103).voterIds(),
                member.elect().configuration().voterIds());
    }

    @Test
    void Z15_takeoverAfterARestartRaisesTheRevisions() {
        ScriptedMember member = survivor(2, 2).start(2).elect().commitAll();

        assertTrue(member.configuration().revisions().base() > REVISION_BASE);
    }

    @Test
    void Z11_acceptedLossBeginsAGenerationWithHigherRevisionsAndWithoutSessions() {
        Members sessions = new Members(new TreeMap<>(Map.of(new GroupMember(2, 1), 202L)));
        ScriptedMember member = stored(1, 2, first(3), new RaftEntry(1, sessions));
        IntStream.of(2, 3).forEach(node -> member.peer(node).loseData());
        List<ReplicaMember> departed = new ArrayList<>();
        member.start(2, 3).journal().onDeparture = departed::add;

        var _ = member.recover(Replica::continueAfterLoss);
        member.elect().commitAll();

        assertTrue(member.clusterId().supersedes(CLUSTER_ID));
        assertTrue(member.configuration().revisions().base() > REVISIONS.at(2));
        assertEquals(List.of(new ReplicaMember(new GroupMember(2, 1), REVISIONS.at(2))), departed);
    }

    @Test
    void Z11_newGenerationAndItsRevisionsExceedThoseOfAllMembers() {
        ScriptedMember member = survivor(3, 2, 3);
        ScriptedPeer ahead = member.peer(3);
        ahead.clusterId = new ClusterId(CLUSTER_ID.origin(), 2 * member.clockMillis());
        ahead.configuration = voterIds(3).withRevisions(new Revisions(Revisions.MAX_REQUESTED, 0));
        ahead.last = new LogPosition(0, 1 << 30);
        member.start(2, 3).peer(2).send(new Continue(LogPosition.NONE, false));

        member.elect();

        assertEquals(2 * member.clockMillis() + 1, member.clusterId().generation());
        assertTrue(member.configuration().revisions().base() > Revisions.MAX_REQUESTED + (1 << 30));
    }

    @ParameterizedTest
    @CsvSource({"7, false", "8, true"})
    void Z11_onlyTheNewestLogOfAnOriginContinues(long originOfNewerLog, boolean continues) {
        ScriptedMember member = survivor(3, 2, 3);
        member.peer(4).clusterId = new ClusterId(originOfNewerLog, 1000);
        member.peer(4).last = new LogPosition(1, 3);
        member.start(2, 3, 4).peer(2).send(new Continue(LogPosition.NONE, false));

        assertEquals(continues, campaigns(member));
    }

    @Test
    void Z11_onlyAnElectionAfterALossAsksOtherGenerationsAndItKeepsTheVoters() {
        ScriptedMember healthy = survivor(3).start(2, 3);
        ScriptedMember lost = survivor(3, 2, 3).start(2, 3);
        lost.peer(2).send(new Continue(LogPosition.NONE, false));
        lost.advance(200);

        for (ScriptedMember member : List.of(healthy, lost)) {
            member.offerElection();
            VoteRequest request = member.peer(2).takeLast(VoteRequest.class);

            assertEquals(
                    List.of(member.equals(lost), 3),
                    List.of(request.isAfterLoss(), request.voters().size()));
        }
    }

    @Test
    void Z11_acknowledgementOfTheEarlierGenerationCommitsNothingInTheNext() {
        ScriptedMember member = survivor(3, 2, 3);
        member.peer(2).clusterId = CLUSTER_ID;
        member.start(2, 3).peer(2).send(new Continue(LogPosition.NONE, false));
        member.offerElection();

        member.peer(2).inTerm(2).acknowledge(9);
        IntStream.of(2, 3).forEach(node -> member.peer(node).vote());

        assertEquals(List.of("1 1 2", 2L), List.of(member.terms(), member.commitIndex()));
    }

    @Test
    void Z11_continuingNeedsAMajorityOfTheVotersNodes() {
        ScriptedMember member = survivor(5, 2).start(2);

        assertEquals("INVALID", outcome(member.recover(Replica::continueAfterLoss)));
        member.peer(2).send(new Continue(LogPosition.NONE, false));
        assertFalse(campaigns(member));
        assertEquals("INVALID", outcome(empty(voterIds(3).voters()).start().recover(Replica::continueAfterLoss)));
        assertEquals("pending", outcome(survivor(3, 2).start(2).recover(Replica::continueAfterLoss)));
    }

    @Test
    void Z11_callThatHasTimedOutAcceptsNoLaterLoss() {
        ScriptedMember member = survivor(3, 2, 3).start(2, 3);
        CompletableFuture<Void> call = member.recover(Replica::continueAfterLoss);

        member.advance(ReplicaSettings.DEFAULT_TIMEOUT.toMillis() + 2000);

        assertEquals("OUTCOME_UNKNOWN", outcome(call));
        assertFalse(campaigns(member));
    }

    @Test
    void Z11_callDoesNotAcceptAnOlderLogThanTheNewestThatItHasSeen() {
        ScriptedMember member = survivor(3, 2, 3);
        member.peer(4).last = new LogPosition(1, 3);
        var _ = member.start(2, 3, 4).recover(Replica::continueAfterLoss);
        member.setPeers(2, 3);

        member.advance(5000);

        assertEquals(new Continue(new LogPosition(1, 3), false), member.peer(2).takeLast(Continue.class));
        assertFalse(campaigns(member));
    }

    @Test
    void Z11_callWaitsForTheLeasesThatItsVotersCanHaveConfirmed() {
        ScriptedMember member = survivor(3, 2, 3).start(2);
        member.advance(60_000);
        member.setPeers(3);
        var _ = member.call(Replica::continueAfterLoss);

        member.advance(ScriptedMember.LEASE_MILLIS * 122 / 100);
        assertFalse(member.peer(3).hasReceived(Continue.class));
        member.advance(300);
        assertTrue(member.peer(3).hasReceived(Continue.class));
    }

    @Test
    void Z11_partOfAStateIsNoCopyToContinueWith() {
        ScriptedMember member = empty(voterIds(3).voters());
        member.peer(2).inGeneration(CLUSTER_ID, voterIds(3)).last = new LogPosition(1, 3);
        member.peer(2).isCopyPartial = true;
        member.peer(3).loseData();
        member.start(2, 3).advance(6000);

        assertEquals("INVALID", outcome(member.recover(Replica::continueAfterLoss)));
    }

    @Test
    void Z11_lossThatIsAcceptedUnderALeaderHasNoEffect() {
        ScriptedMember member = survivor(3).start(2, 3);
        member.peer(2).lead(1).send(new Continue(LogPosition.NONE, false));
        member.peer(2).isLeader = false;
        IntStream.of(2, 3).forEach(node -> member.peer(node).loseData());

        assertFalse(campaigns(member));
    }

    @Test
    void Z11_lossIsNotAcceptedWhileTheVotersCanElectALeader() {
        ScriptedMember member = stored(1, 2, new RaftEntry(1, voterIds(4).withoutVoter(1)), entry(1))
                .start(2, 3);

        member.peer(2).send(new Continue(LogPosition.NONE, false));

        assertFalse(campaigns(member));
    }

    @Test
    void Z11_acceptanceOfALossExpires() {
        ScriptedMember member = survivor(3, 2, 3).start(2, 3);
        member.peer(2).send(new Continue(LogPosition.NONE, false));

        member.advance(2000);

        assertFalse(campaigns(member));
    }

    @Test
    void Z11_automaticContinuationWaitsForTheLeasesOfTheLostMajority() {
        ScriptedMember member = survivor(3, 2, 3).start(2, 3);
        member.replica().enableAutoContinue();

        member.advance(3074);
        assertFalse(campaigns(member));
        member.advance(1);
        assertTrue(campaigns(member));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void Z11_lossIsAcceptedOnlyOnRequestAndOnlyIfTheStateIsLost(boolean isAutomatic) {
        ScriptedMember member =
                isAutomatic ? survivor(3, 2).start(2) : survivor(3, 2, 3).start(2, 3);
        if (isAutomatic) {
            member.replica().enableAutoContinue();
        }

        member.advance(4000);

        assertFalse(campaigns(member));
    }

    @Test
    void Z11_forcedRecoveryMakesThisMemberTheOnlyVoter() {
        ScriptedMember member = survivor(3).start();

        assertEquals("done", outcome(member.recover(Replica::forceRecovery)));
        assertEquals(Voters.of(List.of(1)), member.configuration().voters());
        assertEquals(1, member.configuration().version());
        assertTrue(member.clusterId().supersedes(CLUSTER_ID));
    }

    @Test
    void Z11_recoveryCannotBeForcedWithAMajorityWithoutStateOrNextToANewerLog() {
        ScriptedMember outdated = survivor(5);
        outdated.peer(2).last = new LogPosition(1, 3);

        for (ScriptedMember member :
                List.of(survivor(3).start(2), empty(voterIds(3).voters()).start(), outdated.start(2))) {
            assertEquals("INVALID", outcome(member.recover(Replica::forceRecovery)));
        }
    }

    @Test
    void Z11_memberOfAnEarlierGenerationKeepsACopyAndStartsEmpty() {
        ScriptedMember member = stored(5, 2, first(3), entry(1)).start(2, 3);

        member.peer(2).inGeneration(NEXT_GENERATION, voterIds(3)).lead(3);

        assertEquals(
                List.of(NEXT_GENERATION, 5L, 0L), List.of(member.clusterId(), member.term(), member.commitIndex()));
        assertEquals(List.of(), member.log());
        assertEquals(LogPosition.NONE, member.lastReport().last());
        assertEquals(2, member.disk.keptCopy().entryCount());
    }

    @Test
    void Z11_memberKeepsItsStateButStopsServingUntilTheNextGenerationHasCommitted() {
        ScriptedMember member = survivor(3).start(2, 3, 4).elect();
        ScriptedPeer leader =
                member.peer(4).inGeneration(NEXT_GENERATION, voterIds(4).withoutVoter(1));
        leader.isConfigurationCommitted = false;

        leader.lead(9);
        assertFalse(member.isLeader() || campaigns(member));
        assertEquals(
                List.of(CLUSTER_ID, 3, State.JOINING),
                List.of(member.clusterId(), member.log().size(), member.status().state()));

        leader.isConfigurationCommitted = true;
        leader.report();
        assertEquals(List.of(NEXT_GENERATION, List.of()), List.of(member.clusterId(), member.log()));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true", "3, true"})
    void Z11_voterDiscardsItsStateBeforeTheCommitOnlyIfNoOtherHasLessToLose(long indexOfOtherVoter, boolean discards) {
        ScriptedMember member = survivor(3);
        member.peer(3).last = new LogPosition(1, indexOfOtherVoter);
        ScriptedPeer leader = member.start(2, 3).peer(2).inGeneration(NEXT_GENERATION, voterIds(3));
        leader.last = new LogPosition(3, 4);
        leader.isConfigurationCommitted = false;

        leader.lead(3);

        assertEquals(discards, member.log().isEmpty());
    }

    @Test
    void Z11_voterDiscardsItsStateWhenTheVoterThatItWaitedForLeaves() {
        ScriptedMember member = survivor(3);
        member.peer(3).forgetClusterId();
        ScriptedPeer leader = member.start(2, 3).peer(2).inGeneration(NEXT_GENERATION, voterIds(3));
        leader.isConfigurationCommitted = false;
        leader.lead(3);
        assertEquals(CLUSTER_ID, member.clusterId());

        member.setPeers(2);

        assertEquals(NEXT_GENERATION, member.clusterId());
    }

    @ParameterizedTest
    @CsvSource({"false, true, true", "false, false, false", "true, true, false"})
    void Z11_interruptedGenerationReturnsToAWorkingEarlierOneWithANewIdentity(
            boolean hasCommitted, boolean hasEarlierCommitted, boolean returns) {
        ScriptedMember member = survivor(3, 2, 3).start(2, 3, 4);
        member.peer(2).send(new Continue(LogPosition.NONE, false));
        member.elect();
        if (hasCommitted) {
            member.commitAll();
        }
        long identity = member.lastReport().identity();
        ScriptedPeer earlier = member.peer(4);
        earlier.clusterId = CLUSTER_ID;
        earlier.configuration = voterIds(3);
        earlier.isConfigurationCommitted = hasEarlierCommitted;
        earlier.lead(9);
        assertTrue(member.isLeader());

        member.setPeers(4);

        assertEquals(returns, member.clusterId().equals(CLUSTER_ID));
        assertEquals(returns, member.lastReport().identity() != identity);
    }

    @Test
    void Z11_stateMachineIsEmptiedBeforeItAppliesAnotherGeneration() {
        ScriptedMember member = survivor(3).start(2, 3);
        ScriptedPeer leader = member.peer(2).lead(1);
        member.admit();
        leader.inGeneration(NEXT_GENERATION, voterIds(3));

        leader.lead(2);
        assertEquals(1, member.journal().events.size());
        leader.append(0, 0, 1, first(3));
        assertEquals(List.of(), member.journal().events);
    }

    @ParameterizedTest
    @CsvSource({"7, 999, JOINING", "8, 1001, JOINING", "8, 999, CONFLICT"})
    void Z12_stateIsNeverOverwrittenByAnEarlierGenerationOrAnotherOrigin(long origin, long generation, State state) {
        ScriptedMember member = survivor(3).start(2, 3, 4);
        member.peer(4).clusterId = new ClusterId(origin, generation);

        member.peer(4).lead(9).append(1, 2, 3, entry(9));

        assertEquals(
                List.of("1 1", 1L, state),
                List.of(member.terms(), member.term(), member.status().state()));
    }

    @Test
    void Z12_youngerClusterIdStopsServingWhileItSeesTheLeaderOfAnOlderOne() {
        ScriptedMember member = survivor(3).start(2, 3, 4);
        member.peer(2).lead(1);
        member.admit().activate();
        member.peer(4).clusterId = new ClusterId(8, 999);

        member.peer(4).report();
        assertTrue(member.isAvailable());
        member.peer(4).lead(1);
        assertFalse(member.isAvailable());
    }

    @Test
    void Z12_leaderOfAYoungerClusterIdResignsAndAcceptsNoLoss() {
        ScriptedMember member = survivor(3).start(2, 3, 4).elect();
        member.peer(4).clusterId = new ClusterId(8, 999);

        member.peer(4).lead(1);

        member.offerElection();
        assertEquals(List.of(2L, false), List.of(member.term(), member.isLeader()));
        assertEquals("NOT_APPLIED", outcome(member.recover(Replica::continueAfterLoss)));
    }

    @ParameterizedTest
    @CsvSource({"3, JOINING", "2, REJECTED"})
    void Z12_emptyMemberJoinsOnlyAGroupWhoseVotersItKnows(int configured, State state) {
        ScriptedMember member = empty(voterIds(configured).voters()).start(2);
        member.peer(2).clusterId = CLUSTER_ID;
        member.peer(2).configuration = voterIds(3);

        member.peer(2).lead(1);

        assertEquals(state, member.status().state());
    }

    @ParameterizedTest
    @CsvSource({"2, 2, 3", "1, 1, 2"})
    void Z20_followerStopsAtAnEntryThatContradictsACommittedOne(long previousTerm, long previousIndex, long nextTerm) {
        ScriptedMember member = survivor(3).start(2, 3);

        member.peer(2).lead(3).append(previousTerm, previousIndex, 0, entry(nextTerm));

        assertTrue(member.status().reason().contains("their terms differ at index 2"), member.status()::toString);
        assertEquals("1 1", member.terms());
    }

    @ParameterizedTest
    @CsvSource({"2, 0, false", "2, 1, true", "3, 0, false", "3, 1, true"})
    void Z20_followerStopsAtAnotherChecksumNowOrWhenItReachesTheIndex(int index, long error, boolean stops) {
        ScriptedMember member = survivor(3).start(2, 3);
        ScriptedPeer leader = member.peer(2).lead(1);
        RaftEntry[] log = {first(3), entry(1), entry(1)};

        leader.send(
                new Commit(index, committedStateOf(Arrays.copyOf(log, index)).checksum() + error));
        leader.append(1, 2, 3, log[2]);

        assertEquals(stops, member.status().state() == State.FAILED);
    }

    @Test
    void Z20_peerWithAnotherHistoryIsIgnoredAndSuchALeaderStopsTheMember() {
        ScriptedMember member = survivor(3).start(2, 3);
        ScriptedPeer peer = member.peer(2).inTerm(5);
        peer.history = committedStateOf(first(5)).history();
        peer.commitIndex = 1;

        peer.report();
        assertEquals(
                List.of(1L, State.JOINING),
                List.of(member.term(), member.status().state()));
        peer.lead(5);
        assertEquals(State.FAILED, member.status().state());
    }

    @ParameterizedTest
    @CsvSource({"true, 2, 1, true", "true, 1, 1, false", "false, 2, 1, false", "false, 2, 2, true"})
    void Z20_onlyACurrentLeaderOrAMemberThatHasCommittedAsMuchMustHaveAllTerms(
            boolean isLeader, long term, long commitIndex, boolean isDiverged) {
        ScriptedMember member = stored(2, 2, first(3), entry(2)).start(2, 3);
        ScriptedPeer peer = member.peer(2).inTerm(term);
        peer.history = committedStateOf(first(3)).history();
        peer.isLeader = isLeader;
        peer.commitIndex = commitIndex;

        peer.report();

        assertEquals(
                isDiverged,
                member.status().state() == State.FAILED || member.status().conflict() != null);
    }

    @Test
    void Z20_leaderReportsTheTermsOfItsUncommittedEntriesToo() {
        ScriptedMember member =
                stored(2, 1, first(3), entry(1), entry(2), entry(2)).start(2, 3).elect();

        assertEquals(
                List.of(1L, 3L, 5L),
                member.lastReport().extension().history().starts().stream()
                        .map(TermHistory.Start::index)
                        .toList());
    }

    @Test
    void Z20_firstEntryOfATermNamesTheLeadersProcessEvenWithoutASession() {
        Members earlier = new Members(new TreeMap<>(Map.of(new GroupMember(1, 1), 201L)));
        ScriptedMember member =
                stored(1, 2, first(3), new RaftEntry(1, earlier)).start(2, 3).elect();

        assertEquals(
                member.process(),
                assertInstanceOf(Command.class, member.log().get(2).payload())
                        .id()
                        .process());
    }
}
