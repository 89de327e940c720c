package carousel.totem.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.MessageGroup;
import carousel.api.totem.RingState;
import carousel.api.totem.TotemSettings;
import carousel.itest.doubles.ChangedSettings;
import carousel.totem.internal.wire.MessageType;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Tests changes of the settings at run time (config 4.1, column "reload"). */
class UpdateTest {
    private static final TotemSettings SETTINGS = TotemSettings.defaults(1, 1000);
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final TwoMembers members = new TwoMembers(SETTINGS, TotemSettings.defaults(2, 1000));

    private void update(Object... changes) {
        for (TwoMembers.Member member : new TwoMembers.Member[] {members.first(), members.second()}) {
            member.totem.update(ChangedSettings.of(TotemSettings.defaults(member.nodeId, 1000), changes));
        }
    }

    @Test
    void appliesTokenAndConsensusAtNextTimerStart() {
        members.formRing();
        int views = members.second().views;
        update("tokenMillis", 5000L, "tokenRetransmitMillis", 1190L, "consensusMillis", 300L);
        members.runMillis(1000);
        members.first().mute = true;
        members.runMillis(4000);
        assertEquals(RingState.OPERATIONAL, members.second().totem.status().state());
        assertEquals(views, members.second().views, "no new ring for the change");
        members.runMillis(1010);
        assertEquals(RingState.GATHER, members.second().totem.status().state());
        members.runMillis(300);
        assertEquals(views + 1, members.second().views);
    }

    @Test
    void appliesHoldAndMergeAtNextTimerStart() {
        members.formRing();
        int before = members.first().sent(MessageType.ORF_TOKEN);
        members.runMillis(1800);
        assertEquals(10, members.first().sent(MessageType.ORF_TOKEN) - before, 1); // each 180 ms and a rotation
        update("holdMillis", 18L, "mergeMillis", 900L);
        members.runMillis(1000);
        before = members.first().sent(MessageType.ORF_TOKEN);
        int merges = members.first().sent(MessageType.MERGE_DETECT);
        members.runMillis(2000);
        assertEquals(111, members.first().sent(MessageType.ORF_TOKEN) - before, 3); // each 18 ms
        assertEquals(2, members.first().sent(MessageType.MERGE_DETECT) - merges, 1);
    }

    @Test
    void appliesJoinAtNextTimerStart() {
        members.formRing();
        update("joinMillis", 400L);
        members.first().mute = true;
        members.second().mute = true;
        members.runMillis(1010);
        int joins = members.first().sent(MessageType.JOIN);
        members.runMillis(1000);
        assertEquals(3, members.first().sent(MessageType.JOIN) - joins, 1);
    }

    @Test
    void appliesFlowControlLimitsAtNextVisit() {
        members.formRing();
        members.runMillis(2000);
        assertEquals(17, maxMessagesPerVisit());
        update("maxMessages", 3);
        assertEquals(3, maxMessagesPerVisit());
        update("windowSize", 2);
        assertEquals(2, maxMessagesPerVisit());
    }

    /** The token comes at most once per millisecond. */
    private int maxMessagesPerVisit() {
        TwoMembers.Member member = members.first();
        int begin = member.sent(MessageType.MCAST);
        for (int i = 0; i < 40; i++) {
            assertTrue(member.totem.multicast(MessageGroup.EXECUTIVE, ByteBuffer.allocate(40_000), EMPTY));
        }
        int max = 0;
        for (int i = 0; i < 200; i++) {
            int before = member.sent(MessageType.MCAST);
            members.runMillis(1);
            max = Math.max(max, member.sent(MessageType.MCAST) - before);
        }
        assertTrue(member.sent(MessageType.MCAST) - begin >= 20, "all were sent");
        return max;
    }

    @Test
    void rejectsRestartOnlyChangesWithNameValueAndReason() {
        members.formRing();
        assertRejected(
                "totem.netmtu is 1500, it must stay 65536 while the node runs: only a restart can change it",
                "netMtuBytes",
                1500);
        assertRejected(
                "totem.nodeid is 7, it must stay 1 while the node runs: only a restart can change it", "nodeId", 7);
        assertRejected("totem.hold is 13, it must be at least 14", "holdMillis", 13L);
        assertRejected("totem.max_network_delay is 29, it must be at least 30", "maxNetworkDelayMillis", 29L);
        assertRejected("totem.consensus is 49, it must be at least 50", "consensusMillis", 49L);
    }

    /** No part of a rejected change is applied. */
    private void assertRejected(String expectedMessage, String name, Object value) {
        TotemSettings next = ChangedSettings.of(SETTINGS, "tokenMillis", 30L, name, value);
        assertEquals(
                expectedMessage,
                assertThrows(
                                IllegalArgumentException.class,
                                () -> members.first().totem.update(next))
                        .getMessage());
        int views = members.first().views;
        members.runMillis(500);
        assertEquals(views, members.first().views);
        assertEquals(0, members.first().totem.status().tokenLosses());
    }

    @Test
    void acceptsSettingsBeforeStart() {
        update("tokenMillis", 200L, "consensusMillis", 200L);
        members.formRing();
        members.first().mute = true;
        members.runMillis(210);
        assertEquals(RingState.GATHER, members.second().totem.status().state());
    }
}
