package carousel.blocks.internal.raft;

import static carousel.blocks.internal.raft.ScriptedMember.entry;
import static carousel.blocks.internal.raft.ScriptedMember.first;
import static carousel.blocks.internal.raft.ScriptedMember.identityOf;
import static carousel.blocks.internal.raft.ScriptedMember.stored;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.message.RaftMessage.Ack;
import carousel.blocks.internal.raft.message.RaftMessage.Commit;
import carousel.blocks.internal.raft.message.RaftMessage.Requests;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the acknowledgements that voters send to followers, and what a follower concludes from them. */
class DirectAckRulesTest {
    /** The contents of commands; see {@link Journal#hasHandOvers}. */
    private static final long PLAIN = 1;

    private static final long HAND_OVER = 3;

    private static ScriptedMember started(int voters) {
        ScriptedMember member = stored(2, 2, first(voters), entry(2)).start(2, 3, 4, 5);
        member.journal().hasHandOvers = true;
        return member;
    }

    private static ScriptedMember quiet(ScriptedMember member) {
        IntStream.rangeClosed(2, 5).forEach(node -> member.peer(node).inbox.clear());
        return member;
    }

    /** Returns a follower of node 2 in term 3, whose two entries are committed. */
    private static ScriptedMember follower(int voters) {
        ScriptedMember member = started(voters);
        IntStream.rangeClosed(3, 5).forEach(node -> member.peer(node).inTerm(3));
        member.peer(2).lead(3);
        return quiet(member);
    }

    private static ScriptedMember leader(int voters) {
        return quiet(started(voters).elect().commitAll());
    }

    private static Command command(ScriptedPeer sender, long content) {
        return new Command(
                new CommandReference(sender.process, 0, 1, true),
                ByteBuffer.allocate(Long.BYTES).putLong(content).array());
    }

    private static void request(ScriptedPeer sender, long content) {
        sender.send(new Requests(List.of(command(sender, content))));
    }

    /** Returns the nodes that have received an acknowledgement since the last call, as in "[2, 3]". */
    private static String acknowledged(ScriptedMember member) {
        return IntStream.rangeClosed(2, 5)
                .filter(node -> member.peer(node).hasReceived(Ack.class))
                .boxed()
                .toList()
                .toString();
    }

    @Test
    void Z5_leaderAcknowledgesToTheSenderOnlyAfterItsSync() {
        ScriptedMember member = leader(3);
        member.stall("disk");

        request(member.peer(2), PLAIN);
        assertEquals("[]", acknowledged(member));
        member.resume();

        assertEquals(
                List.of(new Ack(identityOf(1), member.log().size())),
                member.peer(2).take(Ack.class));
        assertEquals("[]", acknowledged(member));
    }

    @Test
    void Z5_followerAcknowledgesToTheSenderOnlyWhatItHasSynced() {
        ScriptedMember member = follower(5);
        member.stall("disk");

        member.peer(2).append(2, 2, 2, new RaftEntry(3, command(member.peer(3), PLAIN)));
        member.peer(2).append(3, 3, 2, new RaftEntry(3, command(member.peer(3), PLAIN)));
        assertEquals("[]", acknowledged(member));
        member.resume();

        assertEquals(
                List.of(new Ack(identityOf(1), 3), new Ack(identityOf(1), 4)),
                member.peer(3).take(Ack.class));
    }

    @Test
    void Z5_syncThatOutlastsItsTermIsAcknowledgedToNoMember() {
        ScriptedMember member = follower(5);
        member.stall("disk");
        member.peer(2).append(2, 2, 2, new RaftEntry(3, command(member.peer(3), HAND_OVER)));

        member.peer(4).lead(4);
        member.resume();

        assertFalse(member.peer(3).hasReceived(Ack.class));
    }

    @Test
    void Z6_followerCountsItselfOnlyAfterItsSync() {
        ScriptedMember member = follower(3);
        member.stall("disk");

        member.peer(2).append(2, 2, 2, entry(3));
        member.peer(2).acknowledge(3);
        assertEquals(2, member.commitIndex());
        member.resume();

        assertEquals(3, member.commitIndex());
    }

    @Test
    void Z6_entryFromTheLeaderIsNoAcknowledgement() {
        ScriptedMember member = follower(3);

        member.peer(2).append(2, 2, 2, entry(3));

        assertEquals(2, member.commitIndex());
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void Z6_leaderAndOneFollowerAreNoMajorityOfMoreThanThree(int voters) {
        ScriptedMember member = follower(voters);

        member.peer(2).append(2, 2, 2, entry(3));
        member.peer(2).acknowledge(3);
        assertEquals(2, member.commitIndex());
        member.peer(3).acknowledge(3);

        assertEquals(3, member.commitIndex());
    }

    @Test
    void Z6_acknowledgementMayOvertakeItsEntry() {
        ScriptedMember member = follower(3);

        member.peer(2).acknowledge(3);
        assertEquals(2, member.commitIndex());
        member.peer(2).append(2, 2, 2, entry(3));

        assertEquals(3, member.commitIndex());
    }

    @Test
    void Z6_followerForgetsTheAcknowledgementsOfAnEarlierTerm() {
        ScriptedMember member = follower(3);
        member.peer(2).acknowledge(3);

        member.peer(3).lead(4).append(2, 2, 2, entry(4));

        assertEquals(2, member.commitIndex());
    }

    @Test
    void Z6_followerCommitsNoEntryOfAnEarlierTermByCounting() {
        ScriptedMember member = follower(3);

        member.peer(2).append(2, 2, 2, entry(2));
        member.peer(2).acknowledge(3);

        assertEquals(2, member.commitIndex());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"3 | false | [2]", "3 | true | [2]", "5 | false | [2, 3]", "5 | true | [2, 3, 4, 5]"})
    void followerAcknowledgesOnlyToTheMembersThatNeedIt(int voters, boolean isHandOver, String recipients) {
        ScriptedMember member = follower(voters);

        member.peer(2).append(2, 2, 2, new RaftEntry(3, command(member.peer(3), isHandOver ? HAND_OVER : PLAIN)));

        assertEquals(recipients, acknowledged(member));
    }

    @Test
    void leaderAcknowledgesAHandOverToAllVotersButToNoLearner() {
        ScriptedMember member = leader(3);

        request(member.peer(4), HAND_OVER);

        assertEquals("[2, 3]", acknowledged(member));
    }

    @Test
    void senderGetsAcknowledgementsUntilItsCommandIsApplied() {
        ScriptedMember member = leader(3);
        request(member.peer(2), PLAIN);
        quiet(member);

        request(member.peer(3), PLAIN);
        assertEquals("[2, 3]", acknowledged(member));
        request(member.commitAll().peer(3), PLAIN);

        assertEquals("[3]", acknowledged(member));
    }

    @ParameterizedTest
    @CsvSource({"3, 2, false", "3, 3, true", "5, 2, true"})
    void leaderSavesTheNoticeOnlyIfTheSenderCommitsWithoutIt(int voters, int fastFollower, boolean isNeeded) {
        ScriptedMember member = leader(voters);
        request(member.peer(2), PLAIN);

        member.peer(fastFollower).acknowledge(member.log().size());
        member.peer(4).acknowledge(member.log().size());

        assertEquals(isNeeded, member.peer(2).hasReceived(Commit.class));
        assertTrue(member.peer(3).hasReceived(Commit.class));
    }

    @Test
    void senderGetsANoticeIfTheLeadersDiskIsTheSlowest() {
        ScriptedMember member = leader(3);
        request(member.peer(2), PLAIN);
        quiet(member.commitAll()).stall("disk");
        long index = member.commitIndex() + 1;

        request(member.peer(2), PLAIN);
        member.peer(2).acknowledge(index);
        member.peer(3).acknowledge(index);

        assertEquals(index, member.peer(2).takeLast(Commit.class).index());
    }
}
