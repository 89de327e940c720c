package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.entry;
import static carousel.blocks.internal.raft.ScriptedMember.first;
import static carousel.blocks.internal.raft.ScriptedMember.identityOf;
import static carousel.blocks.internal.raft.ScriptedMember.stored;
import static carousel.blocks.internal.raft.ScriptedMember.voterIds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import carousel.blocks.internal.raft.log.Payload.Members;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage.Ack;
import carousel.blocks.internal.raft.message.RaftMessage.Append;
import carousel.blocks.internal.raft.message.RaftMessage.Commit;
import carousel.blocks.internal.raft.message.RaftMessage.Fetch;
import carousel.blocks.internal.raft.message.RaftMessage.Heartbeat;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.storage.ReplicaStore;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests each rule for copying, acknowledging and committing entries on its own. */
class LogRulesTest {
    /** Returns a follower of node 2 in term 3. Its log has the terms 1 1 2 2, of which two entries are committed. */
    private static ScriptedMember follower() {
        ScriptedMember member =
                stored(2, 2, first(3), entry(1), entry(2), entry(2)).start(2, 3);
        member.peer(2).lead(3).inbox.clear();
        return member;
    }

    /** Returns the leader of term 3. Its log has the terms 1 2 3, of which one entry is committed. */
    private static ScriptedMember leaderOfFive() {
        return stored(2, 1, first(5), entry(2)).start(2, 3, 4, 5).elect();
    }

    @Test
    void Z4_rejectsTheEntriesOfAnEarlierLeader() {
        ScriptedMember member = follower();

        member.peer(3).inTerm(2).append(2, 4, 5, entry(2));

        assertEquals("1 1 2 2", member.terms());
        assertEquals(2, member.commitIndex());
    }

    @ParameterizedTest
    @CsvSource({"2, 4, 1 1 2 2 3", "3, 4, 1 1 2 2", "1, 3, 1 1 2 2", "2, 5, 1 1 2 2"})
    void Z4_acceptsEntriesOnlyAfterAPositionInItsLog(long previousTerm, long previousIndex, String terms) {
        ScriptedMember member = follower();

        member.peer(2).append(previousTerm, previousIndex, 0, entry(3));

        assertEquals(terms, member.terms());
    }

    @Test
    void Z4_conflictRemovesThatEntryAndAllLaterOnes() {
        ScriptedMember member = follower();

        member.peer(2).append(1, 2, 0, entry(3));

        assertEquals("1 1 3", member.terms());
    }

    @Test
    void Z4_conflictAtTheLastEntryReplacesIt() {
        ScriptedMember member = follower();

        member.peer(2).append(1, 2, 0, entry(2), entry(3));

        assertEquals("1 1 2 3", member.terms());
    }

    @Test
    void Z4_removesNothingWithoutAConflict() {
        ScriptedMember member = follower();

        member.peer(2).append(1, 1, 0, entry(1), entry(2));

        assertEquals("1 1 2 2", member.terms());
        assertEquals(3, member.peer(2).takeLast(Ack.class).index());
    }

    @Test
    void Z4_lateCopyOfAnAppendChangesNothing() {
        ScriptedMember member = follower();
        member.peer(2).append(2, 4, 0, entry(3), entry(3));

        member.peer(2).append(2, 4, 6, entry(3));

        assertEquals("1 1 2 2 3 3", member.terms());
        assertEquals(6, member.commitIndex());
    }

    @Test
    void Z4_acceptsNothingAfterACommandThatTheRingHasNotDelivered() {
        ScriptedMember member = follower();

        member.peer(2).append(2, 4, 0, entry(3), new RaftEntry(3, new CommandReference(5, 6, 7, true)), entry(3));

        assertEquals("1 1 2 2 3", member.terms());
    }

    @Test
    void Z4_newLeaderFirstAppendsAnEntryOfItsTerm() {
        ScriptedMember member = leaderOfFive();

        assertEquals("1 2 3", member.terms());
        Append append = member.peer(2).takeLast(Append.class);
        assertEquals(new LogPosition(2, 2), append.previous());
        assertEquals(member.log().subList(2, 3), append.entries());
    }

    @Test
    void Z4_followerRequestsTheEntriesAfterItsLastMatchingOne() {
        ScriptedMember member =
                stored(2, 2, first(3), entry(1), entry(2), entry(2)).start(2, 3);

        member.peer(2).lead(3);

        assertEquals(List.of(new Fetch(member.process(), 2)), member.peer(2).take(Fetch.class));
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0, 3", "1, 1, 1, 2", "2, 2, 2, 1", "9, 3, 3, 0"})
    void Z4_leaderAnswersWithThePositionThatTheEntriesFollow(long requested, long term, long index, int count) {
        ScriptedPeer follower = leaderOfFive().peer(2);

        follower.send(new Fetch(follower.process, requested));

        Append answer = follower.takeLast(Append.class);
        assertEquals(new LogPosition(term, index), answer.previous());
        assertEquals(List.of(count, 1L, true), List.of(answer.entries().size(), answer.commitIndex(), answer.isLast()));
    }

    @Test
    void Z4_leaderAnswersWithFourWindowsOfConsecutiveEntries() {
        RaftEntry[] log = IntStream.range(0, 12)
                .mapToObj(index -> index == 0 ? first(3) : entry(1))
                .toArray(RaftEntry[]::new);
        ScriptedMember member = stored(1, 1, log);
        member.heapBytes = 512L * 2 * entry(1).payload().sizeBytes(); // A window has two entries.
        ScriptedPeer follower = member.start(2, 3).elect().peer(2);
        follower.inbox.clear();

        follower.send(new Fetch(follower.process, 1));
        member.advance(200);

        assertEquals(
                List.of("1+2", "3+2", "5+2", "7+2 last"),
                follower.take(Append.class).stream()
                        .map(part ->
                                part.previous().index() + "+" + part.entries().size() + (part.isLast() ? " last" : ""))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"0, true, true", "0, false, false", "1, true, false"})
    void Z4_followerRequestsMoreOnlyAfterTheLastPartOfItsOwnAnswer(
            long processOffset, boolean isLast, boolean requests) {
        ScriptedMember member = follower();

        member.peer(2)
                .send(new Append(
                        new LogPosition(2, 4), List.of(entry(3)), 0, 9, member.process() + processOffset, isLast));

        assertEquals(requests, member.peer(2).hasReceived(Fetch.class));
    }

    @Test
    void leadersReportMakesUpForALostAcknowledgementAndALostCommit() {
        ScriptedMember member = follower();
        ScriptedPeer leader = member.peer(2);
        leader.append(2, 4, 0, entry(3));
        leader.inbox.clear();

        leader.commitIndex = 4;
        leader.report();

        assertEquals(
                List.of(4L, 5L),
                List.of(member.commitIndex(), leader.takeLast(Ack.class).index()));
    }

    @Test
    void Z5_acknowledgesOnlyWhatItHasSynced() {
        ScriptedMember member = follower();
        member.stall("disk");

        member.peer(2).append(2, 4, 0, entry(3));
        member.peer(2).append(3, 5, 0, entry(3));
        assertFalse(member.peer(2).hasReceived(Ack.class));
        member.resume();

        assertEquals(
                List.of(new Ack(identityOf(1), 5), new Ack(identityOf(1), 6)),
                member.peer(2).take(Ack.class));
        assertEquals("1 1 2 2 3 3", member.terms());
    }

    @Test
    void Z5_failedWriteIsNeverAcknowledged() {
        ScriptedMember member = follower();
        member.disk.failAfter(1);

        member.peer(2).append(2, 4, 0, entry(3));

        assertFalse(member.peer(2).hasReceived(Ack.class));
        assertEquals(State.FAILED, member.status().state());
    }

    @Test
    void Z5_acknowledgesToANewLeaderOnlyWhatIsKnownToMatchItsLog() {
        ScriptedMember member = follower();
        member.peer(2).append(2, 4, 0, entry(3));

        member.peer(3).lead(4);

        assertEquals(List.of(new Ack(identityOf(1), 2)), member.peer(3).take(Ack.class));
    }

    @Test
    void Z5_syncOfAReplacedEntryDoesNotAcknowledgeItsReplacement() {
        ScriptedMember member = follower();
        member.stall("disk");
        member.peer(2).append(2, 4, 0, entry(3));
        member.peer(3).lead(4).append(2, 4, 0, entry(4));

        member.disk.failAfter(4); // The first sync, the term and the truncation succeed.
        member.resume();

        assertEquals("1 1 2 2", member.terms());
        assertFalse(member.peer(3).hasReceived(Ack.class));
    }

    @Test
    void Z6_commitNeedsAMajority() {
        ScriptedMember member = leaderOfFive();

        member.peer(2).acknowledge(3);
        member.peer(2).acknowledge(3);
        member.peer(3).acknowledge(2);
        assertEquals(1, member.commitIndex());
        member.peer(4).acknowledge(3);
        assertEquals(3, member.commitIndex());
    }

    @Test
    void Z6_halfOfTheVotersAreNoMajority() {
        ScriptedMember member = stored(2, 1, first(4), entry(2)).start(2, 3, 4).elect();

        member.peer(2).acknowledge(3);

        assertEquals(1, member.commitIndex());
    }

    @Test
    void Z6_entryOfAnEarlierTermIsCommittedOnlyWithOneOfTheCurrentTerm() {
        ScriptedMember member = leaderOfFive();

        IntStream.rangeClosed(2, 5).forEach(node -> member.peer(node).acknowledge(2));
        assertEquals(1, member.commitIndex());
        member.peer(2).acknowledge(3);
        member.peer(3).acknowledge(3);
        assertEquals(3, member.commitIndex());
    }

    @Test
    void Z6_leaderCountsItselfOnlyAfterItsSync() {
        ScriptedMember member = stored(2, 1, first(3), entry(2)).start(2, 3);
        member.offerElection();
        member.stall("disk");
        member.peer(2).vote();

        member.peer(2).inTerm(3).acknowledge(3);
        assertEquals(1, member.commitIndex());
        member.resume();
        assertEquals(3, member.commitIndex());
    }

    @Test
    void Z6_acknowledgementCountsOnlyInItsTerm() {
        ScriptedMember member = stored(2, 1, first(3), entry(2)).start(2, 3);
        member.peer(2).acknowledge(3);
        member.elect();

        member.peer(3).inTerm(2).acknowledge(3);

        assertEquals(1, member.commitIndex());
    }

    @Test
    void Z6_followerThatCountsAcknowledgementsCommitsOnlyWhatMatches() {
        ScriptedMember member = follower();
        member.peer(2).append(2, 4, 0, entry(3));

        member.peer(2).acknowledge(6);
        member.peer(3).acknowledge(6);

        assertEquals(5, member.commitIndex());
        assertEquals(State.JOINING, member.status().state());
    }

    @Test
    void Z6_leadersCommitIndexCoversOnlyTheEntriesThatMatch() {
        ScriptedMember member = follower();

        member.peer(2).send(new Commit(4, 0));
        assertEquals(2, member.commitIndex());
        member.peer(2).append(2, 3, 0);
        assertEquals(3, member.commitIndex());
    }

    @Test
    void Z6_earlierLeadersCommitIndexDoesNotCommitLaterEntries() {
        ScriptedMember member = follower();
        member.peer(2).send(new Commit(4, 0));

        member.peer(3).lead(4).append(2, 4, 2);

        assertEquals(2, member.commitIndex());
    }

    @Test
    void Z6_followerTakesTheCommitIndexOfHeartbeatsOnlyFromTheLeader() {
        ScriptedMember member = follower();
        member.peer(2).append(2, 4, 0);
        member.peer(3).inTerm(3).commitIndex = 4;
        member.peer(2).commitIndex = 3;

        member.peer(3).answer(new Heartbeat(1, 0));
        member.peer(3).report();
        member.peer(2).answer(new Heartbeat(1, 0));

        assertEquals(3, member.commitIndex());
    }

    @Test
    void Z6_restartAppliesOnlyEntriesThatWereKnownToBeCommitted() {
        ScriptedMember member = follower();
        member.peer(2).append(2, 4, 3, entry(3));

        member.start();

        assertEquals("1 1 2 2 3", member.terms());
        assertEquals(3, member.commitIndex());
    }

    @Test
    void Z2_onlyAVoterAcknowledges() {
        ScriptedMember member = stored(2, 1, first(3), entry(2)).start(2, 3).elect();

        member.peer(2).send(new Ack(identityOf(2) + 1000, 3));
        member.peer(4).inTerm(3).acknowledge(3);

        assertEquals(1, member.commitIndex());
    }

    @Test
    void Z2_vacanciesCountTowardTheSizeOfAMajority() {
        VoterConfiguration threeOfFive = voterIds(5).withVacancy(4).withVacancy(5);
        ScriptedMember member = stored(2, 1, new RaftEntry(1, threeOfFive), entry(2))
                .start(2, 3)
                .elect();

        member.peer(2).acknowledge(3);
        assertEquals(1, member.commitIndex());
        member.peer(3).acknowledge(3);
        assertEquals(3, member.commitIndex());
    }

    @Test
    void Z2_uncommittedConfigurationIsInEffect() {
        RaftEntry addition = new RaftEntry(2, voterIds(3).withVoter(4, identityOf(4)));
        ScriptedMember member = stored(2, 1, first(3), addition).start(2, 3, 4).elect();

        member.peer(2).acknowledge(3);
        assertEquals(1, member.commitIndex());
        member.peer(4).acknowledge(3);
        assertEquals(3, member.commitIndex());
    }

    @Test
    void Z2_followerReportsAConfigurationBeforeItsCommit() {
        ScriptedMember member = follower();
        member.peer(2).append(2, 4, 0);

        member.peer(2).append(2, 4, 0, new RaftEntry(3, voterIds(3).withChanging(true)));

        assertTrue(member.configuration().isChanging());
    }

    @Test
    void Z2_truncatedConfigurationIsNoLongerInEffect() {
        ScriptedMember member = stored(
                        2, 1, first(3), new RaftEntry(2, voterIds(3).withoutVoter(3)))
                .start(2, 3);

        member.peer(2).lead(3).append(1, 1, 0, entry(3));

        assertEquals(voterIds(3), member.configuration());
    }

    @Test
    void overloadedFollowerAcceptsNothingUntilItHasCaughtUp() {
        ScriptedMember member = stored(1, 1, first(3));
        member.heapBytes = 128 << 10;
        ScriptedPeer leader = member.start(2, 3).peer(2).lead(2);
        member.stall("disk");
        leader.append(1, 1, 0, new RaftEntry(2, new Command(new CommandReference(9, 0, 1, false), new byte[20_000])));

        leader.append(2, 2, 2, entry(2));
        assertTrue(member.lastReport().isOverloaded());
        assertFalse(member.lastReport().isCaughtUp());
        member.resume();

        assertEquals(2, leader.takeLast(Ack.class).index());
        assertEquals(2, leader.takeLast(Fetch.class).afterIndex());
    }

    /** Returns a member whose second entry is uncommitted. Its limit for waiting entries is 16 KiB. */
    private static ScriptedMember withUncommittedEntry(int bytes) {
        RaftEntry large = new RaftEntry(2, new Command(new CommandReference(9, 0, 1, false), new byte[bytes]));
        ScriptedMember member = stored(2, 1, first(3), large);
        member.heapBytes = 128 << 10;
        member.open();
        member.stall("snapshot"); // Keeps the whole log on the disk, where the tests read it.
        member.settle();
        member.setPeers(2, 3);
        return member;
    }

    @Test
    void nextLeaderReplacesUncommittedEntriesBeyondTheMemoryLimit() {
        ScriptedMember member = withUncommittedEntry(20_000);

        member.peer(2).lead(3).append(1, 1, 2, entry(3));

        assertEquals("1 3", member.terms());
        assertEquals(2, member.commitIndex());
    }

    @Test
    void memberWithUncommittedEntriesBeyondTheMemoryLimitCanLead() {
        ScriptedMember member = withUncommittedEntry(20_000).elect();

        member.peer(2).acknowledge(3);

        assertEquals(3, member.commitIndex());
    }

    @Test
    void leaderBeyondTheMemoryLimitLogsNewMembersOnlyAfterACommit() {
        ScriptedMember member = withUncommittedEntry(15_000).elect();
        for (int i = 0; i < 20; i++) {
            member.peer(4 + i).clusterId = member.clusterId();
            member.setPeers(2, 3, 4 + i);
        }
        int entries = member.log().size();
        assertTrue(entries < 10, member::terms);

        member.peer(2).acknowledge(3);

        Members listed = (Members) member.log().get(entries).payload();
        assertEquals(23, listed.processes().lastKey().nodeId());
    }

    @Test
    void dataOfAnotherFormatStopsTheMemberAndStaysUnchanged() throws IOException {
        ScriptedMember member = stored(1, 1, first(3));
        try (ReplicaStore store = member.disk.newStore()) {
            byte[] metadata = Objects.requireNonNull(store.open().metadata());
            metadata[0] = 3;
            store.writeMetadata(metadata);
        }

        member.open();
        member.settle();

        assertTrue(member.status().reason().contains("has format 3, expected at most 2"), member.status()::toString);
        assertEquals("1", member.terms());
    }
}
