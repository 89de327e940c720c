package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.REVISIONS;
import static carousel.blocks.internal.raft.ScriptedMember.REVISION_BASE;
import static carousel.blocks.internal.raft.ScriptedMember.committedStateOf;
import static carousel.blocks.internal.raft.ScriptedMember.entry;
import static carousel.blocks.internal.raft.ScriptedMember.first;
import static carousel.blocks.internal.raft.ScriptedMember.outcome;
import static carousel.blocks.internal.raft.ScriptedMember.stored;
import static carousel.blocks.internal.raft.ScriptedMember.voterIds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.log.Payload;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import carousel.blocks.internal.raft.log.Payload.Members;
import carousel.blocks.internal.raft.log.Revisions;
import carousel.blocks.internal.raft.message.RaftMessage.Chunk;
import carousel.blocks.internal.raft.message.RaftMessage.Heartbeat;
import carousel.blocks.internal.raft.message.RaftMessage.Pull;
import carousel.blocks.internal.raft.message.RaftMessage.Requests;
import carousel.blocks.internal.raft.message.RaftMessage.TooOld;
import carousel.blocks.internal.replication.MemoryLimits;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on its own each rule by which a command is applied at most once, in order, and only in its session. */
class CommandRulesTest {
    private final ScriptedMember member = stored(1, 2, first(3), entry(1)).start(2, 3);
    private final ScriptedPeer leader = member.peer(2).lead(1);

    /** The session of both members, which entry 3 admits. */
    private static final long INCARNATION = REVISIONS.at(3);

    @BeforeEach
    void becomeAvailable() {
        member.admit().activate();
    }

    private CompletableFuture<byte[]> submit(long value) {
        return member.call(
                replica -> replica.submit(new Encoder().putLong(value).toBuffer()));
    }

    /** Commits a command of the leader whose value is its number. */
    private void commit(long incarnation, long number, boolean isFirst) {
        leader.appendAndCommit(new Command(
                new CommandReference(leader.process, incarnation, number, isFirst),
                new Encoder().putLong(number).toArray()));
    }

    private List<CommandReference> sentTo(ScriptedPeer peer) {
        return peer.take(Requests.class).stream()
                .flatMap(sent -> sent.commands().stream())
                .map(Command::id)
                .toList();
    }

    private List<Long> valuesSentToLeader() {
        return leader.take(Requests.class).stream()
                .flatMap(sent -> sent.commands().stream())
                .map(command -> ByteBuffer.wrap(command.bytes()).getLong())
                .toList();
    }

    private CommandReference own(long number, boolean isFirst) {
        return new CommandReference(member.process(), INCARNATION, number, isFirst);
    }

    private void endSessions() {
        leader.appendAndCommit(new Members(new TreeMap<>()));
    }

    @Test
    void Z13_commandIsAppliedAtMostOnce() {
        commit(INCARNATION, 1, true);
        commit(INCARNATION, 1, true);

        assertEquals(List.of(1L), member.journal().commands());
    }

    @Test
    void Z13_commandOvertakesAnEarlierOneOnlyIfItsSenderHasGivenThatUp() {
        commit(INCARNATION, 2, false);
        commit(INCARNATION, 1, true);
        commit(INCARNATION, 2, false);
        commit(INCARNATION, 4, true);
        commit(INCARNATION, 3, true);

        assertEquals(List.of(1L, 2L, 4L), member.journal().commands());
    }

    @Test
    void Z13_commandIsAppliedOnlyInItsSession() {
        endSessions();
        commit(INCARNATION, 1, true);
        member.admit();
        commit(INCARNATION, 2, true);
        commit(REVISIONS.at(6), 3, true);

        assertEquals(List.of(3L), member.journal().commands());
    }

    @Test
    void Z13_senderNumbersItsCommandsAndRepeatsThemToANewLeader() {
        var _ = List.of(submit(7), submit(8));
        assertEquals(List.of(own(1, true), own(2, false)), sentTo(leader));

        member.peer(3).lead(2);

        assertEquals(List.of(own(1, true), own(2, false)), sentTo(member.peer(3)));
    }

    @Test
    void Z13_resultBelongsToTheOwnCommandOfThatNumber() {
        CompletableFuture<byte[]> first = submit(7);
        Command sent = leader.takeLast(Requests.class).commands().get(0);
        CompletableFuture<byte[]> second = submit(8);

        commit(INCARNATION, 1, true);
        assertEquals("pending", outcome(first));
        leader.appendAndCommit(sent);
        assertEquals(List.of("done", "pending"), List.of(outcome(first), outcome(second)));
    }

    @Test
    void Z13_commandInFlightFailsWhenItsSessionEndsAndIsNotRepeated() {
        CompletableFuture<byte[]> result = submit(7);
        leader.inbox.removeIf(Requests.class::isInstance);

        endSessions();
        member.admit().activate();

        assertEquals("NOT_APPLIED", outcome(result));
        assertEquals(List.of(), sentTo(leader));
    }

    @Test
    void Z13_commandIsNeverSentInALaterSessionThanTheApplicationKnew() {
        member.stall("machine");
        endSessions();
        CompletableFuture<byte[]> result = submit(7);
        member.resume();

        member.admit().activate();

        assertEquals("NOT_APPLIED", outcome(result));
        assertEquals(List.of(), sentTo(leader));
    }

    @Test
    void Z13_commandOfAMemberThatIsKnownToBeUnavailableWaitsForTheNextSession() {
        endSessions();
        CompletableFuture<byte[]> result = submit(7);

        member.admit().activate();

        assertEquals("pending", outcome(result));
        assertEquals(List.of(new CommandReference(member.process(), REVISIONS.at(5), 1, true)), sentTo(leader));
    }

    @Test
    void Z13_commandThatWasSentHasAnUnknownOutcomeIfTheMemberLeaves() {
        CompletableFuture<byte[]> result = submit(7);

        member.replica().close();
        member.settle();

        assertEquals("OUTCOME_UNKNOWN", outcome(result));
    }

    @Test
    void Z13_commandThatTimedOutNeitherBlocksNorCompletesTheNext() {
        CompletableFuture<byte[]> first = submit(7);
        Command sent = leader.takeLast(Requests.class).commands().get(0);
        while (!first.isDone()) {
            member.advance(2000);
            leader.answer(leader.takeLast(Heartbeat.class));
        }
        leader.inbox.clear();
        CompletableFuture<byte[]> second = submit(8);

        assertEquals(List.of(own(2, true)), sentTo(leader));
        leader.appendAndCommit(sent);
        assertEquals(List.of("OUTCOME_UNKNOWN", "pending"), List.of(outcome(first), outcome(second)));
    }

    @Test
    void Z13_commandInFlightOutlastsTicksAndTheDepartureOfAnotherMember() {
        CompletableFuture<byte[]> result = submit(7);
        Command sent = leader.takeLast(Requests.class).commands().get(0);
        member.advance(200);

        leader.appendAndCommit(new Members(new TreeMap<>(Map.of(member.replica().address(), member.process()))));
        leader.appendAndCommit(sent);

        assertEquals("done", outcome(result));
    }

    @Test
    void Z13_commandThatTimedOutBeforeItWasSentIsNeverSent() {
        endSessions();
        CompletableFuture<byte[]> expired = submit(7);
        member.advance(ReplicaSettings.DEFAULT_TIMEOUT.toMillis() - 200);
        var _ = submit(8);
        member.advance(200);

        member.admit().activate();

        assertEquals("NOT_APPLIED", outcome(expired));
        assertEquals(List.of(8L), valuesSentToLeader());
    }

    @Test
    void fifthMessageWaitsForACommitAndCarriesAllWaitingCommands() {
        var _ = submit(1);
        Command first = leader.takeLast(Requests.class).commands().get(0);
        var unusedLater = List.of(submit(2), submit(3), submit(4), submit(5), submit(6));
        assertEquals(List.of(2L, 3L, 4L), valuesSentToLeader());

        leader.appendAndCommit(first);

        assertEquals(List.of(5L, 6L), valuesSentToLeader());
    }

    @Test
    void commandWaitsWhileAWindowIsInFlight() {
        int windowBytes = (int) new MemoryLimits(member.heapBytes).windowBytes();
        ByteBuffer large = ByteBuffer.allocate(windowBytes - Payload.OVERHEAD_BYTES);
        var _ = List.of(member.call(replica -> replica.submit(large)), submit(2));
        assertEquals(List.of(own(1, true)), sentTo(leader));

        leader.appendAndCommit(new Command(own(1, true), new byte[8]));

        assertEquals(List.of(own(2, true)), sentTo(leader));
    }

    @Test
    void Z13_leadersOwnCommandCompletesOnlyWithItsCommit() {
        leader.isLeader = false;
        member.elect().commitAll();

        CompletableFuture<byte[]> result = submit(7);
        assertEquals("pending", outcome(result));
        member.commitAll();
        assertEquals("done", outcome(result));
    }

    @ParameterizedTest
    @CsvSource({"true, true, RESULT_LOST", "true, false, NOT_APPLIED", "false, false, OUTCOME_UNKNOWN"})
    void Z13_snapshotDecidesTheOutcomeOfACommandThatItSkips(boolean hasRecord, boolean isApplied, String expected) {
        CompletableFuture<byte[]> result = submit(7);
        CommittedState committed = committedStateOf(first(3), entry(1), entry(1));
        if (hasRecord) {
            committed.setMembers(member.logged(Members.class).get(0));
        }
        committed.advance(entry(1));
        if (isApplied) {
            assertNotNull(committed.admit(own(1, true)));
        }
        committed.setMembers(new Members(new TreeMap<>()));

        leader.send(new TooOld(member.process(), 4));
        long transfer = leader.takeLast(Pull.class).transfer();
        leader.send(new Chunk(transfer, 0, false, committed.encode()));
        leader.send(new Chunk(transfer, 1, true, new byte[0]));

        assertEquals(expected, outcome(result));
    }

    @Test
    void Z13_restartedProcessDepartsBeforeItsSuccessorJoins() {
        ScriptedMember other =
                stored(1, 2, first(3), entry(1)).start(2, 3).elect().commitAll();
        int before = other.logged(Members.class).size();
        other.peer(3).send(new Heartbeat(1, Heartbeat.FAREWELL));

        other.peer(3).process++;
        other.peer(3).report();

        assertEquals(
                List.of(2, 3),
                other.logged(Members.class).stream()
                        .skip(before)
                        .map(list -> list.processes().size())
                        .toList());
    }

    @Test
    void Z15_revisionCountsFromTheBaseOfItsConfiguration() {
        commit(INCARNATION, 1, true);
        leader.appendAndCommit(voterIds(3).withRevisions(new Revisions(REVISION_BASE + 10_000, 0)));
        commit(INCARNATION, 2, true);

        assertEquals(
                List.of(2048L, 3072L, 10_006L),
                member.journal().events.stream()
                        .map(event -> event.revision() - REVISION_BASE)
                        .toList());
    }
}
