package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.REVISIONS;
import static carousel.blocks.internal.raft.ScriptedMember.entry;
import static carousel.blocks.internal.raft.ScriptedMember.first;
import static carousel.blocks.internal.raft.ScriptedMember.identityOf;
import static carousel.blocks.internal.raft.ScriptedMember.outcome;
import static carousel.blocks.internal.raft.ScriptedMember.stored;
import static carousel.blocks.internal.raft.ScriptedMember.voterIds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage.Commit;
import carousel.blocks.internal.raft.message.RaftMessage.Read;
import carousel.blocks.internal.raft.message.RaftMessage.ReadReply;
import carousel.blocks.internal.raft.message.RaftMessage.Requests;
import carousel.blocks.internal.replication.Replica;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests each rule for linearizable reads on its own. */
class ReadRulesTest {
    /** One of five voters, which follows node 2. Both have committed two entries. */
    private final ScriptedMember member = stored(1, 2, first(5), entry(1)).start(2, 3, 4, 5);

    private final ScriptedPeer leader = member.peer(2).lead(1);
    private final CompletableFuture<Void> barrier = member.call(Replica::readBarrier);
    private final Read read = leader.takeLast(Read.class);

    private void answer(Read query, int... nodes) {
        IntStream.of(nodes).forEach(node -> member.peer(node).answer(query));
    }

    @Test
    void Z14_readNeedsAMajorityThatConfirmsTheTerm() {
        answer(read, 2, 2);
        assertEquals("pending", outcome(barrier));

        answer(read, 3);
        assertEquals("done", outcome(barrier));
    }

    @Test
    void Z14_readNeedsTheLeader() {
        answer(read, 3, 4, 5);
        assertEquals("pending", outcome(barrier));

        answer(read, 2);
        assertEquals("done", outcome(barrier));
    }

    @Test
    void Z14_majorityIsThatOfTheLeadersConfiguration() {
        leader.configuration = voterIds(5).withVoterId(3, 1003);

        answer(read, 2, 3);
        assertEquals("pending", outcome(barrier));

        answer(read, 4);
        assertEquals("done", outcome(barrier));
    }

    @Test
    void Z14_replyOfAnEarlierTermConfirmsNothing() {
        member.peer(3).inTerm(0);

        answer(read, 2, 3);

        assertEquals("pending", outcome(barrier));
    }

    @Test
    void Z14_repliesOfTwoTermsDoNotAddUp() {
        answer(read, 2);

        member.peer(3).inTerm(2).answer(read);

        assertEquals("pending", outcome(barrier));
    }

    @Test
    void Z14_replyToAnotherQueryConfirmsNothing() {
        answer(new Read(read.process() + 1, read.number()), 2, 3, 4);
        answer(new Read(read.process(), read.number() - 1), 2, 3, 4);

        assertEquals("pending", outcome(barrier));
    }

    @Test
    void Z14_readWaitsUntilTheLeadersLastEntryIsApplied() {
        leader.last = new LogPosition(1, 3);
        answer(read, 2, 3);
        leader.append(1, 2, 2, entry(1));
        assertEquals("pending", outcome(barrier));

        member.stall("machine");
        leader.send(new Commit(3, 0));
        assertEquals("pending", outcome(barrier));

        member.resume();
        assertEquals("done", outcome(barrier));
    }

    @Test
    void Z14_laterReadDoesNotUseARunningQuery() {
        CompletableFuture<Void> later = member.call(Replica::readBarrier);

        answer(read, 2, 3, 2, 3, 4);
        assertEquals(List.of("done", "pending"), List.of(outcome(barrier), outcome(later)));

        answer(leader.takeLast(Read.class), 2, 3);
        assertEquals("done", outcome(later));
    }

    @Test
    void Z14_replyCountsForEarlierQueriesButNotForLaterOnes() {
        CompletableFuture<Void> second = member.call(Replica::readBarrier);
        Read secondQuery = leader.takeLast(Read.class);
        CompletableFuture<Void> third = member.call(Replica::readBarrier);

        answer(secondQuery, 2, 3);

        assertEquals(List.of("done", "done", "pending"), List.of(outcome(barrier), outcome(second), outcome(third)));
    }

    @Test
    void Z14_replyToALaterQueryDoesNotRaiseTheIndexOfAnEarlierOne() {
        answer(read, 2);
        CompletableFuture<Void> later = member.call(Replica::readBarrier);
        leader.last = new LogPosition(1, 3);

        answer(leader.takeLast(Read.class), 2, 3);

        assertEquals(List.of("done", "pending"), List.of(outcome(barrier), outcome(later)));
    }

    @Test
    void fifthQueryWaitsAndServesAllWaitingReads() {
        List<CompletableFuture<Void>> later = IntStream.range(0, 5)
                .mapToObj(_ -> member.call(Replica::readBarrier))
                .toList();
        assertEquals(read.number() + 3, leader.takeLast(Read.class).number());

        answer(read, 2, 3);
        Read fifth = leader.takeLast(Read.class);
        answer(fifth, 2, 3);

        assertEquals(read.number() + 4, fifth.number());
        later.forEach(each -> assertEquals("done", outcome(each)));
    }

    @Test
    void Z14_allRunningQueriesContinueWithTheNextLeader() {
        CompletableFuture<Void> later = member.call(Replica::readBarrier);

        member.peer(3).lead(2);
        member.peer(4).inTerm(2);
        answer(member.peer(3).takeLast(Read.class), 3, 4);

        assertEquals(List.of("done", "done"), List.of(outcome(barrier), outcome(later)));
    }

    @Test
    void Z14_readContinuesWithTheNextLeader() {
        member.peer(3).lead(2);
        member.peer(4).inTerm(2);

        answer(member.peer(3).takeLast(Read.class), 3, 4);

        assertEquals("done", outcome(barrier));
    }

    @Test
    void Z14_memberConfirmsOnlyItsCurrentTermAndDoesNotPoseAsTheLeader() {
        member.peer(3).inTerm(0).send(new Read(3, 1));
        member.peer(4).send(new Read(4, 1));

        assertFalse(member.peer(3).hasReceived(ReadReply.class));
        assertEquals(
                List.of(new ReadReply(new Read(4, 1), identityOf(1), 2, VoterConfiguration.NONE)),
                member.peer(4).take(ReadReply.class));
    }

    @Test
    void Z14_leaderAnswersWithItsLastIndexBecauseItsCommitIndexCanBeBehind() {
        ScriptedMember other =
                stored(1, 2, first(3), entry(1)).start(2, 3).elect().commitAll();
        other.peer(3).send(new Requests(List.of((Command) entry(1).payload())));

        other.peer(2).send(new Read(2, 1));

        assertEquals(
                new ReadReply(new Read(2, 1), identityOf(1), other.commitIndex() + 1, other.configuration()),
                other.peer(2).takeLast(ReadReply.class));
    }

    @Test
    void Z14_leaderNeedsAMajorityForItsOwnRead() {
        ScriptedMember other =
                stored(1, 2, first(3), entry(1)).start(2, 3).elect().commitAll();

        CompletableFuture<Void> own = other.call(Replica::readBarrier);
        assertEquals("pending", outcome(own));

        other.peer(3).answer(other.peer(3).takeLast(Read.class));
        assertEquals("done", outcome(own));
    }

    @Test
    void Z15_restartedLeaderAnswersNoReadBeforeItHasRaisedTheRevisions() {
        ScriptedMember other = stored(1, 2, first(3), entry(1)).start(2, 3).elect();

        other.peer(2).send(new Read(2, 1));
        assertFalse(other.peer(2).hasReceived(ReadReply.class));
        other.commitAll();

        assertTrue(other.peer(2)
                        .takeLast(ReadReply.class)
                        .configuration()
                        .revisions()
                        .base()
                > REVISIONS.at(3));
    }

    @Test
    void Z20_readerStopsIfTheLeaderLacksWhatItHasCommitted() {
        leader.last = new LogPosition(1, 1);

        answer(read, 2, 3);

        assertEquals(State.FAILED, member.status().state());
        assertEquals("NOT_APPLIED", outcome(barrier));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "4, true"})
    void Z14_onTheRingOnlyVotersAnswer(int learnerNode, boolean answers) {
        ScriptedMember other = stored(1, 1, new RaftEntry(1, voterIds(4).withoutVoter(learnerNode)));
        other.hasDatagrams = false;
        ScriptedPeer reader = other.start(2, 3).peer(2).lead(other.term() + 1);

        reader.send(new Read(reader.process, 1));

        assertEquals(answers, reader.hasReceived(ReadReply.class));
    }
}
