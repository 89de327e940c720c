package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.CLUSTER_ID;
import static carousel.blocks.internal.raft.ScriptedMember.REVISIONS;
import static carousel.blocks.internal.raft.ScriptedMember.committedStateOf;
import static carousel.blocks.internal.raft.ScriptedMember.entry;
import static carousel.blocks.internal.raft.ScriptedMember.first;
import static carousel.blocks.internal.raft.ScriptedMember.stored;
import static carousel.blocks.internal.raft.ScriptedMember.voterIds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.message.RaftMessage.Ack;
import carousel.blocks.internal.raft.message.RaftMessage.Append;
import carousel.blocks.internal.raft.message.RaftMessage.Chunk;
import carousel.blocks.internal.raft.message.RaftMessage.Fetch;
import carousel.blocks.internal.raft.message.RaftMessage.Pull;
import carousel.blocks.internal.raft.message.RaftMessage.TooOld;
import carousel.blocks.internal.replication.MemoryLimits;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule for receiving, sending and storing snapshots on its own. */
class SnapshotRulesTest {
    private static final CommittedState SNAPSHOT = committedStateOf(first(3), entry(1), entry(2), entry(2));

    private long transfer;

    /** Returns a follower of node 2 in term 3 that has committed only its first entry, and pulls from node 3. */
    private ScriptedMember receiver(RaftEntry... log) {
        ScriptedMember member = stored(2, 1, log).start(2, 3);
        member.peer(2).lead(3).send(new TooOld(member.process(), 2));
        transfer = member.peer(3).takeLast(Pull.class).transfer();
        return member;
    }

    /** Sends chunks of {@link #SNAPSHOT}: 0 is the committed state, 1 has the command 42, and 2 is the end. */
    private void send(ScriptedMember member, int... numbers) {
        Journal state = new Journal(rule -> {});
        state.events.add(new Journal.Event(REVISIONS.at(4), 42));
        List<byte[]> chunks = List.of(
                SNAPSHOT.encode(), Objects.requireNonNull(state.snapshot().nextChunk()), new byte[0]);
        IntStream.of(numbers)
                .forEach(number -> member.peer(3).send(new Chunk(transfer, number, number == 2, chunks.get(number))));
    }

    @Test
    void snapshotReplacesTheStateAndAConflictingLogDurably() {
        ScriptedMember member = receiver(first(3), entry(1), entry(1), entry(1), entry(1));

        send(member, 0, 1, 2);
        assertEquals(List.of(42L), member.journal().commands());
        assertEquals(4, member.peer(2).takeLast(Ack.class).index());

        member.start();
        assertEquals(
                List.of(List.of(42L), 4L, ""),
                List.of(member.journal().commands(), member.commitIndex(), member.terms()));
        assertEquals(voterIds(3), member.configuration());
    }

    @Test
    void failedInstallationKeepsTheEntriesThatTheSnapshotWouldCover() {
        ScriptedMember member = receiver(first(3), entry(1), entry(1), entry(1), entry(1));
        send(member, 0, 1);
        member.disk.failAfter(1); // Only the truncation succeeds.

        send(member, 2);

        assertEquals("1 1 1 1", member.terms());
    }

    @Test
    void snapshotIsAcknowledgedOnlyWhenItIsDurable() {
        ScriptedMember member = receiver(first(3));
        member.peer(2).inbox.clear();
        member.stall("disk");

        send(member, 0, 1, 2);

        assertFalse(member.peer(2).hasReceived(Ack.class));
    }

    @Test
    void logThatHasReachedTheSnapshotKeepsItsLaterEntries() {
        ScriptedMember member = receiver(first(3), entry(1), entry(2), entry(2), entry(2));

        send(member, 0, 1, 2);

        assertEquals(List.of("1 1 2 2 2", 4L), List.of(member.terms(), member.commitIndex()));
        assertEquals(0, member.journal().restoreCount);
        member.peer(2).append(2, 5, 0, entry(3));
        assertEquals("1 1 2 2 2 3", member.terms());
    }

    @Test
    void snapshotNeverTakesTheStateBack() {
        ScriptedMember member = stored(2, 1, first(3)).start(2, 3);
        member.peer(2).lead(3).send(new TooOld(member.process(), 2));
        transfer = member.peer(3).takeLast(Pull.class).transfer();
        CommittedState newer = committedStateOf(first(3), entry(1), entry(2), entry(2), entry(2));
        member.peer(3).send(new Chunk(transfer, 0, false, newer.encode()));
        send(member, 1, 2);

        member.peer(2).send(new TooOld(member.process(), 6));
        transfer = member.peer(3).takeLast(Pull.class).transfer();
        send(member, 0, 1, 2);

        assertEquals(List.of(5L, 1), List.of(member.commitIndex(), member.journal().restoreCount));
    }

    @Test
    void snapshotWithALostChunkIsDiscarded() {
        ScriptedMember member = receiver(first(3));

        send(member, 0, 2, 1, 2);

        assertEquals(List.of("1", 1L), List.of(member.terms(), member.commitIndex()));
    }

    @Test
    void repeatedChunksAndThoseOfAnotherTransferAreIgnored() {
        ScriptedMember member = receiver(first(3));

        send(member, 0);
        member.peer(3).send(new Chunk(transfer + 1, 1, true, new byte[0]));
        send(member, 1, 1, 2);

        assertEquals(List.of(42L), member.journal().commands());
    }

    @Test
    void chunksOfAnotherClusterIdAreIgnored() {
        ScriptedMember member = receiver(first(3));
        member.peer(3).clusterId = new ClusterId(8, 1000);

        send(member, 0, 1, 2);

        assertEquals(1, member.commitIndex());
    }

    @Test
    void joiningAnotherGenerationCancelsATransfer() {
        ScriptedMember member = receiver(first(3));
        send(member, 0, 1);
        member.peer(2).inGeneration(new ClusterId(CLUSTER_ID.origin(), 2000), voterIds(3));
        member.peer(3).clusterId = member.peer(2).clusterId;
        member.peer(2).lead(4);

        send(member, 2);

        assertEquals(0, member.commitIndex());
    }

    @Test
    void newLeaderCancelsItsTransfer() {
        ScriptedMember member = receiver(first(3));
        send(member, 0, 1);
        member.peer(2).isLeader = false;
        member.elect();

        send(member, 2);

        assertEquals(List.of("1 4", true), List.of(member.terms(), member.isLeader()));
    }

    @Test
    void acceptsNoEntriesDuringATransfer() {
        ScriptedMember member = receiver(first(3));

        member.peer(2).append(1, 1, 0, entry(1));

        assertEquals("1", member.terms());
    }

    @Test
    void powerLossDuringATransferLeavesTheOldState() {
        ScriptedMember member = receiver(first(3), entry(1));
        send(member, 0, 1);
        assertEquals(List.of(), member.journal().commands());

        member.start();

        assertEquals(List.of("1 1", 1L), List.of(member.terms(), member.commitIndex()));
    }

    @Test
    void Z20_followerStopsIfTheLeaderHasAnotherTermAtTheEndOfTheSnapshot() {
        ScriptedMember member = receiver(first(3));
        send(member, 0, 1, 2);

        member.peer(2).append(3, 4, 0, entry(3));

        assertEquals(State.FAILED, member.status().state());
    }

    @ParameterizedTest
    @ValueSource(strings = {"machine", "disk"})
    void donorMaySendMoreOnlyWhenTheStateMachineAndTheDiskHaveConsumedAChunk(String slowThread) {
        ScriptedMember member = receiver(first(3));
        member.stall(slowThread);

        send(member, 0);
        assertFalse(member.peer(3).hasReceived(Pull.class));
        member.resume();

        Pull next = member.peer(3).takeLast(Pull.class);
        assertFalse(next.isStart());
        assertTrue(next.creditBytes() > 2 * new MemoryLimits(member.heapBytes).windowBytes());
    }

    @Test
    void donorsTakeTurnsWithFollowersThatVoteFirst() {
        ScriptedMember member =
                stored(2, 1, new RaftEntry(1, voterIds(4).withoutVoter(3))).start(2, 3, 4);
        ScriptedPeer leader = member.peer(2).lead(3);
        List<Long> donors = new ArrayList<>();

        for (int attempt = 0; attempt < 3; attempt++) {
            leader.send(new TooOld(member.process(), 2));
            Pull pull = leader.takeLast(Pull.class);
            donors.add(pull.donor());
            leader.send(new Chunk(pull.transfer(), 1, false, new byte[0]));
        }

        assertEquals(List.of(204L, 202L, 203L), donors);
    }

    @Test
    void donorSendsOnlyCommittedStateThatIsNewEnough() {
        ScriptedMember member = stored(2, 2, first(3), entry(1), entry(2)).start(2, 3);
        ScriptedPeer receiver = member.peer(3);

        receiver.send(new Pull(5, member.process(), true, 3, 10_000));
        receiver.send(new Pull(5, member.process() + 1, true, 2, 10_000));
        assertFalse(receiver.hasReceived(Chunk.class));
        receiver.send(new Pull(6, member.process(), true, 2, 10_000));

        List<Chunk> chunks = receiver.take(Chunk.class);
        assertEquals(
                new LogPosition(1, 2),
                CommittedState.decode(chunks.get(0).bytes()).position());
        assertEquals(
                List.of(false, false, true), chunks.stream().map(Chunk::isLast).toList());
    }

    @Test
    void donorSendsNothingOfAStateThatItHasDiscarded() {
        ScriptedMember member = stored(2, 2, first(3), entry(1)).start(2, 3);
        member.stall("machine");
        member.peer(3).send(new Pull(5, member.process(), true, 2, 10_000));
        member.peer(2).inGeneration(new ClusterId(CLUSTER_ID.origin(), 2000), voterIds(3));
        member.peer(2).lead(3);

        member.resume();

        assertFalse(member.peer(3).hasReceived(Chunk.class));
    }

    @Test
    void leaderSendsAFollowerToASnapshotOnlyForEntriesThatItHasDiscarded() {
        ScriptedMember member = receiver(first(3));
        send(member, 0, 1, 2);
        member.peer(2).isLeader = false;
        ScriptedPeer follower = member.elect().peer(3);

        follower.send(new Fetch(follower.process, 4));
        assertEquals(new LogPosition(2, 4), follower.takeLast(Append.class).previous());
        follower.send(new Fetch(follower.process, 3));
        assertEquals(List.of(new TooOld(follower.process, 4)), follower.take(TooOld.class));
    }

    /** Returns a follower that has begun to write a snapshot at index 3, and finishes it when it is resumed. */
    private static ScriptedMember compacting() {
        ScriptedMember member = followerWithSmallHeap();
        member.stall("snapshot");
        member.peer(2).append(1, 2, 3, largeEntry(member), entry(1));
        return member;
    }

    /** Returns a follower of node 2 that has committed two entries. */
    private static ScriptedMember followerWithSmallHeap() {
        ScriptedMember member = stored(1, 1, first(3));
        member.heapBytes = 128 << 10;
        member.start(2, 3).peer(2).lead(1);
        return member.admit();
    }

    /** Returns the command 7, which is large enough to cause a compaction. */
    private static RaftEntry largeEntry(ScriptedMember member) {
        Command large =
                new Command(new CommandReference(member.peer(2).process, REVISIONS.at(2), 1, true), new byte[5000]);
        large.bytes()[7] = 7;
        return new RaftEntry(1, large);
    }

    @Test
    void compactionFirstWritesTheEntriesThatWaitForTheDisk() {
        ScriptedMember member = followerWithSmallHeap();
        member.peer(2).append(1, 2, 2, largeEntry(member)); // The next commit makes a compaction due.
        member.stall("disk");
        member.peer(2).append(1, 3, 2, entry(1));
        member.peer(2).append(1, 4, 5, entry(1), entry(1));

        member.stallOnly("replication"); // The snapshot is then finished before the next sync begins.
        member.resume();
        member.start();

        assertEquals(
                List.of(List.of(7L), 5L, "1"),
                List.of(member.journal().commands(), member.commitIndex(), member.terms()));
    }

    @Test
    void memberStopsIfTheStateMachineCannotTakeASnapshot() {
        ScriptedMember member = followerWithSmallHeap();
        member.journal().failsToSave = true;

        member.peer(2).append(1, 2, 3, largeEntry(member));

        assertEquals(State.FAILED, member.status().state());
    }

    @Test
    void compactionNeverBringsBackTheStateOfAnEarlierGeneration() {
        ScriptedMember member = compacting();
        member.peer(2).inGeneration(new ClusterId(CLUSTER_ID.origin(), 2000), voterIds(3));
        member.peer(2).lead(2);

        member.resume();

        assertEquals(0, member.start().commitIndex());
    }

    @Test
    void compactionNeverReplacesANewerSnapshot() {
        ScriptedMember member = compacting();
        member.peer(2).lead(3).send(new TooOld(member.process(), 4));
        transfer = member.peer(3).takeLast(Pull.class).transfer();
        send(member, 0, 1, 2);

        member.resume();

        assertEquals(List.of(42L), member.start().journal().commands());
    }

    @Test
    void compactionKeepsTheStateAndTheUncommittedEntries() {
        ScriptedMember member = compacting();

        member.resume();
        member.start();

        assertEquals(
                List.of(List.of(7L), 3L, "1"),
                List.of(member.journal().commands(), member.commitIndex(), member.terms()));
    }
}
