package carousel.totem.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.FailoverSettings;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.totem.TotemSettings;
import carousel.totem.internal.wire.MessageType;
import carousel.totem.internal.wire.OrfToken;
import carousel.totem.internal.wire.ParkingTrailer;
import carousel.totem.internal.wire.TokenRequest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the rules of totem-protocol 24 with the token parked at node 2, for 561 ms. The simulator has larger rings. */
class TokenParkingTest {
    private final TwoMembers members = new TwoMembers(TotemSettings.defaults(1, 3000), TotemSettings.defaults(2, 3000));
    private final TwoMembers.Member other = members.first();
    private final TwoMembers.Member holder = members.second();

    @BeforeEach
    void parkTheToken() {
        for (TwoMembers.Member member : List.of(other, holder)) {
            member.totem.setFailover(FailoverSettings.defaults(3000, List.of(1, 2)));
            member.totem.setTokenParking(true);
        }
        members.formRing();
        send(holder);
        members.runMillis(50);
    }

    private static void send(TwoMembers.Member member) {
        member.totem.multicast(MessageGroup.EXECUTIVE, ByteBuffer.allocate(16), ByteBuffer.allocate(0));
    }

    private static ByteBuffer buffer(int length) {
        return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    }

    @Test
    void holderSendsWithoutARequestAndConfirmsInOneRotation() {
        int requests = holder.sent(MessageType.HOLD_CANCEL);
        int tokens = holder.sent(MessageType.ORF_TOKEN);

        send(holder);
        members.runMillis(2);
        assertEquals(2, other.delivered);

        members.runMillis(100);
        assertEquals(requests, holder.sent(MessageType.HOLD_CANCEL));
        assertEquals(tokens + 1, holder.sent(MessageType.ORF_TOKEN));
    }

    @Test
    void streamSendsAtMostMaxMessagesPerVisit() {
        int tokens = holder.sent(MessageType.ORF_TOKEN);
        for (int i = 0; i < 1 + 3 * 17; i++) {
            send(holder);
            members.runMillis(5);
        }
        assertEquals(tokens + 1 + 3, holder.sent(MessageType.ORF_TOKEN));
    }

    @Test
    void streamDoesNotExtendTheHold() {
        holder.totem.update(TotemSettings.defaults(2, 300)); // holds for 46 ms
        send(holder);
        members.runMillis(50);
        int tokens = holder.sent(MessageType.ORF_TOKEN);
        for (int i = 0; i < 15; i++) {
            send(holder);
            members.runMillis(15);
        }
        assertTrue(holder.sent(MessageType.ORF_TOKEN) - tokens >= 4);
    }

    @Test
    void idleRingRetransmitsAndRequestsNothing() {
        long retransmits = retransmits();
        int requests = other.sent(MessageType.HOLD_CANCEL) + holder.sent(MessageType.HOLD_CANCEL);

        members.runMillis(10_000);

        assertEquals(retransmits, retransmits());
        assertEquals(requests, other.sent(MessageType.HOLD_CANCEL) + holder.sent(MessageType.HOLD_CANCEL));
    }

    private long retransmits() {
        return other.totem.failoverStatus().tokenRetransmits()
                + holder.totem.failoverStatus().tokenRetransmits();
    }

    @Test
    void ignoresAStaleRequest() {
        int tokens = holder.sent(MessageType.ORF_TOKEN);
        ByteBuffer request = buffer(TokenRequest.LENGTH);
        TokenRequest.put(request, 0, 1, other.totem.status().ring(), 0, true);

        holder.totem.received(request);

        assertEquals(tokens, holder.sent(MessageType.ORF_TOKEN));
    }

    @Test
    void leavingMemberSendsItsLastMessagePromptly() {
        boolean[] hasLeft = {false};
        send(other);
        other.totem.leave(() -> hasLeft[0] = true);

        members.runMillis(5);

        assertTrue(hasLeft[0]);
        assertEquals(2, holder.delivered);
    }

    @Test
    void holderThatWasPausedPastTheRetransmitTimeoutLosesNoMessage() {
        int views = other.views;
        members.pauseMillis(holder, 1000);
        send(holder);

        members.runMillis(20);

        assertEquals(2, other.delivered);
        assertEquals(views, other.views);
    }

    @Test
    void recognisesOnlyCompleteAdditionsWithTheMagic() {
        ByteBuffer token = buffer(OrfToken.MAX_LENGTH);
        assertFalse(ParkingTrailer.isPresent(token, 0, token.capacity()));
        assertFalse(TokenRequest.isPresent(token, 0, token.capacity()));

        ParkingTrailer.put(token, 0, 2, 1, 2);
        assertTrue(ParkingTrailer.isPresent(token, 0, ParkingTrailer.TOKEN_LENGTH));
        assertFalse(ParkingTrailer.isPresent(token, 0, ParkingTrailer.TOKEN_LENGTH - 1));
        OrfToken.rtrEntries(token, 0, 1);
        assertFalse(ParkingTrailer.isPresent(token, 0, OrfToken.length(1)), "these bytes are a retransmit request");
    }
}
