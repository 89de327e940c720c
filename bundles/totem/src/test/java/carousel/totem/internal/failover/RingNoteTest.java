package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.knet.Connectivity;
import carousel.api.totem.QuarantinedNode.Reason;
import carousel.totem.internal.failover.LegacyQuarantine.Accusation;
import java.nio.ByteBuffer;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class RingNoteTest {
    private static final RingNote LONGEST = new RingNote(
            true,
            false,
            true,
            false,
            false,
            true,
            -2,
            3000,
            Reason.SLOW,
            320,
            Collections.nCopies(RingNote.MAX_RELEASES, 7),
            Collections.nCopies(RingNote.MAX_ACCUSATIONS, new Accusation(9, Reason.FLAPPING, 10)));

    @Test
    void longestNoteFitsIntoAReportAndRoundTrips() {
        ByteBuffer bytes = LONGEST.encode();

        assertTrue(bytes.remaining() <= Connectivity.MAX_NOTE_BYTES);
        assertEquals(LONGEST, RingNote.decode(bytes));
    }

    @Test
    void ignoresTruncatedNotesAndOtherVersions() {
        for (int length = 0; length < LONGEST.encode().remaining(); length++) {
            assertEquals(RingNote.NONE, RingNote.decode(LONGEST.encode().limit(length)));
        }
        assertEquals(RingNote.NONE, RingNote.decode(LONGEST.encode().put(0, (byte) 2)));
    }
}
