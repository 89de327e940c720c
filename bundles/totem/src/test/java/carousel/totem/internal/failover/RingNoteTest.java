package carousel.totem.internal.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.knet.Connectivity;
import carousel.api.totem.QuarantinedNode;
import carousel.api.totem.QuarantinedNode.Reason;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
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
            2,
            Map.of());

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

    @Test
    void lostMessagesAlsoSetTheFlagOfSlow() {
        ByteBuffer bytes = LONGEST.encode();
        int reasonAt = 20 + Integer.BYTES * RingNote.MAX_RELEASES + Integer.BYTES;

        assertEquals(32, bytes.get(reasonAt) & (16 | 32));
    }

    @Test
    void carriesAsManyReleasedRingsAsFit() {
        TreeMap<Integer, Long> rings = new TreeMap<>();
        IntStream.rangeClosed(1, 20).forEach(id -> rings.put(id, 100L + id));
        RingNote note = new RingNote(
                true, true, false, false, false, MessageGap.Report.NONE, 1, 3000, 1, List.of(), List.of(), 0, rings);

        assertEquals(rings.headMap(9), RingNote.decode(note.encode()).releasedThroughRing());
    }
}
