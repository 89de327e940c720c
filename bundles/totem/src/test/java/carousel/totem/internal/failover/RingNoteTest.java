package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.knet.Connectivity;
import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.QuarantinedNode.Reason;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class RingNoteTest {
    private static final RingNote LONGEST = new RingNote(
            true,
            false,
            true,
            true,
            true,
            MessageGap.Report.LEFT,
            -2,
            3000,
            -77,
            Collections.nCopies(RingNote.MAX_RELEASES, 7),
            Collections.nCopies(RingNote.MAX_REQUESTS, new QuarantinedNode(9, Reason.LOSES_MESSAGES, 10_000)),
            Reason.SLOW,
            320);

    private static final int TRAILER_BYTES = 9;

    @Test
    void longestNoteFitsIntoAReportAndRoundTrips() {
        ByteBuffer bytes = LONGEST.encode();

        assertTrue(bytes.remaining() <= Connectivity.MAX_NOTE_BYTES);
        assertEquals(LONGEST, RingNote.decode(bytes));
    }

    @Test
    void ignoresTruncatedNotesAndOtherVersions() {
        for (int length = 0; length < LONGEST.encode().remaining() - TRAILER_BYTES; length++) {
            assertEquals(RingNote.NONE, RingNote.decode(LONGEST.encode().limit(length)));
        }
        assertEquals(RingNote.NONE, RingNote.decode(LONGEST.encode().put(0, (byte) 2)));
    }

    /** Release 0.4.0 would reject the whole note if the reason had neither flag 16 nor flag 32. */
    @Test
    void earlierReleaseReadsLostMessagesAsSlow() {
        ByteBuffer bytes = LONGEST.encode();
        int reasonAt = 20 + Integer.BYTES * RingNote.MAX_RELEASES + Integer.BYTES;

        assertEquals(32, bytes.get(reasonAt) & (16 | 32));
    }

    /** Release 0.3.0 sets the header's flags 1 and 2 for its own fast eviction, which has no lease. */
    @Test
    void neitherHonoursNorSetsTheFastEvictionFlagsOfTheEarlierRelease() {
        ByteBuffer bytes = LONGEST.encode();
        assertEquals(0, bytes.get(1) & 3);

        RingNote older = RingNote.decode(bytes.put(1, (byte) (bytes.get(1) | 3)).limit(bytes.limit() - TRAILER_BYTES));

        assertEquals(List.of(false, false), List.of(older.isFast(), older.hasDiscardedPromises()));
        assertEquals(new QuarantinedNode(4, Reason.SLOW, 320_000), older.ownQuarantine(4));
    }
}
