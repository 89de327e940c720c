package carousel.totem.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.MessageGroup;
import carousel.api.totem.RingState;
import carousel.api.totem.TotemSettings;
import carousel.itest.doubles.ChangedSettings;
import carousel.totem.internal.token.TokenPassing;
import carousel.totem.internal.wire.MessageType;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens, commit tokens and their copies (T, K and R rules of totem-protocol). */
class TokenRulesTest {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private static TwoMembers unstarted(Object... changes) {
        return new TwoMembers(
                ChangedSettings.of(TotemSettings.defaults(1, 1000), changes),
                ChangedSettings.of(TotemSettings.defaults(2, 1000), changes));
    }

    private static TwoMembers ring(Object... changes) {
        TwoMembers members = unstarted(changes);
        members.formRing();
        return members;
    }

    private static void send(TwoMembers.Member member) {
        assertTrue(member.totem.multicast(MessageGroup.EXECUTIVE, ByteBuffer.allocate(100), EMPTY));
    }

    /** The 17 messages that F-1 allows per visit would take longer than the token timeout. */
    @Test
    void F3_slowSenderKeepsItsRingUnderAFlood() {
        TwoMembers members = new TwoMembers(TotemSettings.defaults(1, 1000), TotemSettings.defaults(2, 1000), 1400);
        members.formRing();
        int views = members.second().views;
        members.first().millisPerMessage = 100;
        for (int i = 0; i < 40; i++) {
            assertTrue(members.first().totem.multicast(MessageGroup.EXECUTIVE, ByteBuffer.allocate(1200), EMPTY));
        }
        members.runMillis(3000);
        assertEquals(40, members.second().delivered);
        assertEquals(views, members.second().views);
    }

    /** A message that never arrives keeps a request in the token. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void T13_retransmitRequestEndsHoldOnlyIfConfigured(boolean cancels) {
        TwoMembers members = ring("cancelTokenHoldOnRetransmit", cancels);
        members.first().loses = MessageType.MCAST;
        send(members.first());
        members.runMillis(200);
        int tokens = members.first().sent(MessageType.ORF_TOKEN);
        members.runMillis(1000);
        tokens = members.first().sent(MessageType.ORF_TOKEN) - tokens;
        assertEquals(cancels ? 1000 : 6, tokens, cancels ? 20 : 1);
        assertEquals(RingState.OPERATIONAL, members.first().totem.status().state());
    }

    /** Sends messages with pauses, and counts those after which the token is still circulating 18 ms later. */
    private static int longRounds(TwoMembers members, TwoMembers.Member sender, int messages, int pauseMillis) {
        int count = 0;
        for (int i = 0; i < messages; i++) {
            send(sender);
            members.runMillis(16);
            int tokens = members.first().sent(MessageType.ORF_TOKEN);
            members.runMillis(2);
            count += members.first().sent(MessageType.ORF_TOKEN) > tokens ? 1 : 0;
            members.runMillis(pauseMillis - 18);
        }
        return count;
    }

    @Test
    void T3_delaysHoldAfterEarlyTokenRequest() {
        TwoMembers members = ring("seqnoUnchangedConst", 3); // four visits are 8 ms here
        TwoMembers.Member representative = members.first();
        assertEquals(
                19, longRounds(members, members.second(), 20, 18), "all but the first, which came behind a long hold");
        int tokens = representative.sent(MessageType.ORF_TOKEN);
        members.runMillis(1000);
        assertEquals(10, representative.sent(MessageType.ORF_TOKEN) - tokens, 5, "an idle ring holds it all the same");
        assertEquals(0, longRounds(members, members.second(), 5, 100), "pauses are not waited for");
    }

    @Test
    void H4_representativeSendsWithHeldToken() {
        TwoMembers members = ring("seqnoUnchangedConst", 3);
        TwoMembers.Member representative = members.first();
        int cancels = representative.sent(MessageType.HOLD_CANCEL);
        for (int i = 1; i <= 20; i++) {
            int tokens = representative.sent(MessageType.ORF_TOKEN);
            int delivered = members.second().delivered;
            send(representative);
            members.runMillis(1);
            assertEquals(delivered + 1, members.second().delivered, "before the token has gone round");
            assertEquals(members.second().delivered, representative.delivered);
            assertEquals(tokens + 1, representative.sent(MessageType.ORF_TOKEN));
            members.runMillis(14);
        }
        assertEquals(cancels, representative.sent(MessageType.HOLD_CANCEL), "no request is needed");
    }

    @Test
    void H4_doesNotDelayHoldWhenOnlyRepresentativeSends() {
        TwoMembers members = ring("seqnoUnchangedConst", 3);
        assertEquals(2, longRounds(members, members.second(), 3, 18));
        members.runMillis(100);
        assertEquals(0, longRounds(members, members.first(), 20, 18));
    }

    /** With so few visits before the hold, the representative holds the token with which it has installed the ring. */
    @Test
    void H4_doesNotResumeRecoveryVisit() {
        TwoMembers members = unstarted("seqnoUnchangedConst", 1);
        TwoMembers.Member representative = members.first();
        representative.totem.start();
        members.second().totem.start();
        for (int millis = 0; !isOperational(representative) || !isOperational(members.second()); millis++) {
            assertTrue(millis < 5000, "they form a ring");
            members.runMillis(1);
        }
        assertSendsAtTheNextVisit(members);
    }

    private static void assertSendsAtTheNextVisit(TwoMembers members) {
        TwoMembers.Member representative = members.first();
        int tokens = representative.sent(MessageType.ORF_TOKEN);
        int messages = representative.sent(MessageType.MCAST);
        int delivered = representative.delivered;
        send(representative);
        representative.loop.advanceMillis(0);
        assertEquals(tokens + 1, representative.sent(MessageType.ORF_TOKEN), "it held the token");
        assertEquals(messages, representative.sent(MessageType.MCAST));
        members.runMillis(10);
        assertEquals(delivered + 1, representative.delivered);
        assertEquals(delivered + 1, members.second().delivered);
    }

    private static boolean isOperational(TwoMembers.Member member) {
        return member.totem.status().state() == RingState.OPERATIONAL;
    }

    /** The retransmission has used a part of the visit's allowance. */
    @Test
    void H4_doesNotResumeVisitAfterRetransmission() {
        TwoMembers members = ring("seqnoUnchangedConst", 1);
        TwoMembers.Member representative = members.first();
        representative.loses = MessageType.MCAST;
        send(representative);
        members.runMillis(1);
        representative.loses = null;
        int messages = representative.sent(MessageType.MCAST);
        for (int millis = 0; representative.sent(MessageType.MCAST) == messages; millis++) {
            assertTrue(millis < 5000, "it is retransmitted");
            members.runMillis(1);
        }
        assertSendsAtTheNextVisit(members);
    }

    /** The next member may already have the token, and others may have sent messages with it. */
    @Test
    void H4_retransmitsReleasedTokenUnchanged() {
        TwoMembers members = ring("seqnoUnchangedConst", 3);
        TwoMembers.Member representative = members.first();
        int tokens = representative.sent(MessageType.ORF_TOKEN);
        while (representative.sent(MessageType.ORF_TOKEN) == tokens) {
            representative.loop.advanceMillis(1);
        }
        int messages = representative.sent(MessageType.MCAST);
        int delivered = representative.delivered;
        send(representative);
        representative.loop.advanceMillis(0);
        assertEquals(tokens + 2, representative.sent(MessageType.ORF_TOKEN));
        assertEquals(messages, representative.sent(MessageType.MCAST));
        send(members.second());
        members.runMillis(10);
        assertEquals(delivered + 2, representative.delivered);
        assertEquals(delivered + 2, members.second().delivered);
    }

    @Test
    void T9_requestsMissingMessageAtFifthVisit() {
        TwoMembers members = ring("missCountConst", 5);
        members.runMillis(1000);
        members.first().loses = MessageType.MCAST;
        send(members.first());
        int visits = 0;
        long before = members.second().totem.status().tokensReceived();
        while (members.first().totem.status().retransmissions() == 0) {
            members.runMillis(1);
            assertTrue(++visits < 100, "no retransmission");
        }
        long seen = members.second().totem.status().tokensReceived() - before;
        assertTrue(seen >= 5 && seen <= 7, seen + " visits, the first perhaps before the message");
        members.first().loses = null;
        members.runMillis(50);
        assertEquals(members.first().delivered, members.second().delivered);
    }

    /** A held token releases memory at every visit. The miss counts must survive that. */
    @Test
    void T9_requestsMissingMessageOnIdleRing() {
        TwoMembers members = ring();
        members.first().loses = MessageType.MCAST;
        for (int i = 0; i < 100; i++) {
            assertTrue(members.first().totem.multicast(MessageGroup.EXECUTIVE, ByteBuffer.allocate(60_000), EMPTY)
                    || i > 50);
        }
        members.runMillis(1000);
        long sent = members.first().delivered;
        assertTrue(sent > 50, "only " + sent);
        members.first().loses = null;
        members.runMillis(3000);
        assertEquals(sent, members.second().delivered);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ORF_TOKEN", "COMMIT_TOKEN"})
    void K5_R6_retransmitsLostTokenWhileRingForms(String lost) {
        TwoMembers members = new TwoMembers(TotemSettings.defaults(1, 1000), TotemSettings.defaults(2, 1000));
        members.first().loses = MessageType.valueOf(lost);
        members.first().totem.start();
        members.second().totem.start();
        members.runMillis(130); // each has formed its own ring and is sending joins for the next
        assertEquals(
                lost.equals("ORF_TOKEN") ? RingState.RECOVERY : RingState.COMMIT,
                members.first().totem.status().state());
        int joins = members.first().sent(MessageType.JOIN);
        members.first().loses = null;
        members.runMillis(300); // a copy comes after 238 ms
        assertEquals(RingState.OPERATIONAL, members.first().totem.status().state());
        assertEquals(2, members.second().totem.status().members().size());
        assertEquals(joins, members.first().sent(MessageType.JOIN), "without a new gathering");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ORF_TOKEN", "COMMIT_TOKEN"})
    void X2_permanentTokenLossRestartsGather(String lost) {
        TwoMembers members = new TwoMembers(TotemSettings.defaults(1, 1000), TotemSettings.defaults(2, 1000));
        members.first().loses = MessageType.valueOf(lost);
        members.first().totem.start();
        members.second().totem.start();
        members.runMillis(130); // each has formed its own ring and is sending joins for the next
        long failed = members.first().totem.context().ringId.sequence();
        members.runMillis(1000);
        assertEquals(RingState.GATHER, members.second().totem.status().state());
        members.first().loses = null;
        members.runMillis(2000);
        assertEquals(2, members.first().totem.status().members().size());
        assertTrue(members.first().totem.status().ring().sequence() > failed, "X-4: the next ring has a higher number");
    }

    @Test
    void R8_newRingStartsAtSequenceOne() {
        TwoMembers members = ring();
        send(members.first());
        members.runMillis(50);
        assertEquals(1, members.second().totem.status().highDelivered());
    }

    @Test
    void D6_queuedMessagesWaitForSynchronisation() {
        TwoMembers members = ring();
        members.runMillis(1000);
        members.first().synchronises = false;
        for (int i = 0; i < 5; i++) {
            send(members.first());
        }
        members.first().totem.gather(); // before the token came
        members.runMillis(1500);
        assertEquals(RingState.OPERATIONAL, members.first().totem.status().state());
        assertEquals(0, members.second().delivered);
        send(members.first());
        members.runMillis(50);
        assertEquals(1, members.second().delivered, "a message of the synchronisation overtakes");
        members.first().totem.synchronised();
        members.runMillis(50);
        assertEquals(6, members.second().delivered);
        assertEquals(6, members.first().delivered);
    }

    @Test
    void F1_stopsSendingAtMemoryLimitWithoutAcknowledgements() {
        TwoMembers members = ring("missCountConst", 120); // until then only new messages are sent
        members.first().loses = MessageType.MCAST;
        int sent = 0;
        for (int i = 0; i < 100; i++) {
            while (members.first().totem.multicast(MessageGroup.EXECUTIVE, ByteBuffer.allocate(60_000), EMPTY)) {
                sent++;
            }
            members.runMillis(1);
        }
        long held = members.first().totem.context().ringWindow.memoryBytes();
        assertTrue(held >= TokenPassing.MAX_WINDOW_BYTES, "only " + held);
        assertTrue(held < TokenPassing.MAX_WINDOW_BYTES + (1 << 20), "as much as " + held);
        members.first().loses = null;
        members.runMillis(40_000); // without new messages, the token is held between rotations
        assertEquals(sent, members.first().delivered);
        assertEquals(sent, members.second().delivered);
        assertEquals(0, members.first().totem.context().ringWindow.memoryBytes());
    }
}
