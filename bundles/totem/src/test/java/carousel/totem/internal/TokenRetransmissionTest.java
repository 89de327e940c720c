package carousel.totem.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.FailoverSettings;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.totem.TotemSettings;
import carousel.totem.internal.wire.MessageType;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests rules T-17 and T-18. Corosync's retransmit interval is 714 ms here, and its hold 561 ms. */
class TokenRetransmissionTest {
    private final TwoMembers members = new TwoMembers(TotemSettings.defaults(1, 3000), TotemSettings.defaults(2, 3000));

    private void formRing(boolean adaptive) {
        FailoverSettings settings = adaptive ? FailoverSettings.defaults(3000, List.of(1, 2)) : FailoverSettings.OFF;
        members.first().totem.setFailover(settings);
        members.second().totem.setFailover(settings);
        members.formRing();
        int tokens = members.second().sent(MessageType.ORF_TOKEN);
        for (int millis = 0; millis < 1000 && members.second().sent(MessageType.ORF_TOKEN) == tokens; millis++) {
            members.runMillis(1);
        }
        members.runMillis(5); // the hold has just begun
    }

    private void send() {
        members.second().totem.multicast(MessageGroup.EXECUTIVE, ByteBuffer.allocate(16), ByteBuffer.allocate(0));
    }

    @ParameterizedTest
    @CsvSource({"true, ORF_TOKEN, 1", "false, ORF_TOKEN, 0", "true, HOLD_CANCEL, 1", "false, HOLD_CANCEL, 0"})
    void repairsALossWithinMillisecondsOnlyIfAdaptive(boolean adaptive, MessageType lost, int delivered) {
        formRing(adaptive);
        TwoMembers.Member loser = lost == MessageType.ORF_TOKEN ? members.first() : members.second();
        loser.loses = lost;
        send();
        members.runMillis(3);
        loser.loses = null;

        members.runMillis(30);

        assertEquals(delivered, members.first().delivered);
    }

    @Test
    void idleRingRetransmitsNothing() {
        formRing(true);
        long before = members.second().totem.failoverStatus().tokenRetransmits();

        members.runMillis(5000);

        assertEquals(before, members.second().totem.failoverStatus().tokenRetransmits());
    }

    @Test
    void backsOffWhileTheTokenStaysLost() {
        formRing(true);
        long before = members.second().totem.failoverStatus().tokenRetransmits();
        members.first().mute = true;
        send();

        members.runMillis(2000);

        long retransmits = members.second().totem.failoverStatus().tokenRetransmits() - before;
        assertTrue(retransmits >= 10 && retransmits <= 20, retransmits + " retransmissions");
    }
}
