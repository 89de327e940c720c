package carousel.totem.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.Totem;
import carousel.api.totem.TotemSettings;
import carousel.totem.internal.wire.Mcast;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PreferredDatagramTest {
    @ParameterizedTest
    @CsvSource({"59392, 59392", "9000, 9000", "2147483647, 65536"})
    void fragmentsToSmallerOfNetworkAndConfiguredLimit(int preferredBytes, int expectedBytes) {
        TwoMembers members =
                new TwoMembers(TotemSettings.defaults(1, 1000), TotemSettings.defaults(2, 1000), preferredBytes);
        members.formRing();
        ByteBuffer longest = ByteBuffer.allocate(Totem.MAX_MESSAGE_BYTES);
        assertTrue(members.first().totem.multicast(MessageGroup.EXECUTIVE, ByteBuffer.allocate(0), longest));
        members.runMillis(100);
        assertEquals(1, members.second().delivered);
        // A recovery wraps it into a second header.
        assertEquals(expectedBytes, members.first().maxDatagramBytes + Mcast.LENGTH);
    }
}
