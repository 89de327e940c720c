package carousel.totem.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.RingState;
import carousel.api.totem.TotemSettings;
import carousel.totem.internal.wire.Join;
import carousel.totem.internal.wire.MessageType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member of the ring {1 2} gets joins (J rules of totem-protocol 7). */
class JoinRulesTest {
    private static final int[] NONE = {};

    private final TwoMembers members = new TwoMembers(TotemSettings.defaults(1, 1000), TotemSettings.defaults(2, 1000));
    private final TwoMembers.Member member = members.first();
    private long ringSequence;

    @BeforeEach
    void formRing() {
        members.formRing();
        ringSequence = member.totem.status().ring().sequence();
        members.second().mute = true; // the member receives only the joins that the test injects
    }

    private void join(int sender, long sequence, int[] proc, int[] failed) {
        ByteBuffer join =
                ByteBuffer.allocate(Join.length(proc.length, failed.length)).order(ByteOrder.LITTLE_ENDIAN);
        Join.put(join, 0, sender, sender, sequence, proc.length, failed.length);
        for (int i = 0; i < proc.length; i++) {
            join.putInt(Join.procList(0) + i * Join.ENTRY_LENGTH, proc[i]);
        }
        for (int i = 0; i < failed.length; i++) {
            join.putInt(Join.failedList(join, 0) + i * Join.ENTRY_LENGTH, failed[i]);
        }
        member.totem.received(join);
    }

    private void assertRespondsWith(String proc, String failed) {
        assertEquals(RingState.GATHER, member.totem.status().state());
        assertEquals(
                "join from 1 ring_seq " + Long.toHexString(ringSequence) + " proc {" + proc + "} failed {" + failed
                        + "}",
                member.lastJoin);
    }

    private void assertIgnored() {
        assertEquals(RingState.OPERATIONAL, member.totem.status().state());
    }

    @Test
    void J1_ignoresJoinThatListsThisNodeAsFailed() {
        join(9, ringSequence, new int[] {1, 9}, new int[] {1});
        assertIgnored();
    }

    @Test
    void J1_ignoresStaleJoinButProcessesCurrentJoin() {
        join(2, ringSequence - 4, new int[] {1, 2}, NONE);
        assertIgnored();
        join(2, ringSequence, new int[] {1, 2}, NONE);
        assertRespondsWith("1 2", "");
    }

    @Test
    void J3d_addsNonMemberButIgnoresItsFailedList() {
        join(9, 1, new int[] {9, 5}, new int[] {5, 2});
        assertRespondsWith("1 2 5 9", "");
    }

    @Test
    void J3d_mergesFailedListOfMember() {
        join(2, ringSequence, new int[] {1, 2, 7}, new int[] {7});
        assertRespondsWith("1 2 7", "7");
    }

    @Test
    void J3d_failsSenderThatListsThisNodeAsFailedInGather() {
        join(9, 1, new int[] {9}, NONE);
        join(2, ringSequence, new int[] {1, 2, 9}, new int[] {1, 9});
        assertRespondsWith("1 2 9", "2");
    }

    @Test
    void J3b_ignoresSubsetInGather() {
        join(9, 1, new int[] {8, 9}, NONE);
        assertRespondsWith("1 2 8 9", "");
        member.lastJoin = "";
        join(9, 1, new int[] {9}, NONE);
        join(8, 1, new int[] {1, 8, 9}, NONE);
        assertEquals("", member.lastJoin);
    }

    @Test
    void J4_removesLeavingNodeWithoutConsensusTimeout() {
        ByteBuffer leave = ByteBuffer.allocate(Join.length(1, 1)).order(ByteOrder.LITTLE_ENDIAN);
        Join.put(leave, 0, Join.LEAVE_NODE_ID, 2, ringSequence, 1, 1);
        leave.putInt(Join.procList(0), 1).putInt(Join.failedList(leave, 0), 2);
        member.totem.received(leave);
        assertRespondsWith("1 2", "2");
        int views = member.views;
        members.runMillis(20);
        assertEquals(views + 1, member.views);
        assertEquals(1, member.totem.status().members().size());
    }

    @Test
    void J6_abortsCommitWhenMemberAddsCandidate() {
        join(2, ringSequence, new int[] {1, 2}, NONE);
        join(2, ringSequence, new int[] {1, 2}, NONE);
        assertEquals(RingState.COMMIT, member.totem.status().state());

        join(2, ringSequence, new int[] {1, 2}, NONE);
        join(2, ringSequence, new int[] {1, 2, 3}, new int[] {3});
        join(2, ringSequence, new int[] {2, 3}, NONE);
        join(3, ringSequence, new int[] {1, 2, 3}, NONE);
        assertEquals(RingState.COMMIT, member.totem.status().state());

        join(2, ringSequence, new int[] {1, 2, 3}, NONE);
        ringSequence += 4;
        assertRespondsWith("1 2 3", "");
    }

    @Test
    void G6_failsSilentCandidateAfterConsensusTimeout() {
        join(9, 1, new int[] {9}, NONE);
        members.runMillis(1199);
        assertRespondsWith("1 2 9", "");
        members.runMillis(3);
        assertTrue(member.lastJoin.endsWith("proc {1 2 9} failed {2 9}"), member.lastJoin);
    }

    @Test
    void G2_retransmitsJoins() {
        join(9, 1, new int[] {9}, NONE);
        int joins = member.sent(MessageType.JOIN);
        members.runMillis(1000);
        assertEquals(20, member.sent(MessageType.JOIN) - joins, 1);
    }

    @Test
    void G9_batchesAndSlowsJoinsInLargeRings() {
        join(10, 1, new int[] {10, 11, 12, 13, 14, 15, 16, 17, 18}, NONE);
        int joins = member.sent(MessageType.JOIN);
        for (int unknownNode = 19; unknownNode < 24; unknownNode++) {
            join(unknownNode, 1, new int[] {unknownNode}, NONE);
        }
        members.runMillis(20);
        assertEquals(1, member.sent(MessageType.JOIN) - joins);
        assertRespondsWith("1 2 10 11 12 13 14 15 16 17 18 19 20 21 22 23", "");
        members.runMillis(1000);
        assertEquals(11, member.sent(MessageType.JOIN) - joins, 1);
    }

    @Test
    void requestedGatherWaitsUntilAllMembersHaveInstalledTheRing() {
        TwoMembers pair = new TwoMembers(TotemSettings.defaults(1, 1000), TotemSettings.defaults(2, 1000));
        pair.formRing();
        TwoMembers.Member first = pair.first();
        TwoMembers.Member second = pair.second();
        int views = second.views;
        second.totem.gather();
        for (int millis = 0; millis < 900 && second.views == views; millis++) {
            pair.runMillis(1);
        }
        first.dropArrived(); // the token is lost, so a join would arrive before it
        assertEquals(RingState.RECOVERY, first.totem.status().state());

        second.totem.gather();
        pair.runMillis(900);

        assertEquals(views + 2, second.views);
        assertEquals(0, first.departures + second.departures);
    }
}
