package carousel.service.satellite.internal.roster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.satellite.SatelliteStatus.State;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NoticeCodecTest {
    private static final List<Notice> NOTICES = List.of(
            new Notice.Report(true, false, Map.of(2, 1, -3, 4), Set.of(1001, 1002), true),
            new Notice.Report(false, true, Map.of(), Set.of(), true),
            new Notice.Take(List.of(1003, 1001)),
            new Notice.Unpin(1001),
            new Notice.Prepare(2, List.of(1003, 1001)),
            new Notice.Prepared(List.of(1001), true),
            new Notice.Unprepared(1003, "Connection refused"),
            new Notice.Stayed(List.of(1003), "no other parent accepts satellites"),
            new Notice.Reaches(
                    true,
                    Map.of(
                            1001, Reach.CONFIRMED,
                            1002, Reach.UNTESTED,
                            1003, Reach.UNREACHABLE,
                            1004, Reach.AUTHENTICATION_FAILED)),
            new Notice.Outcomes(Map.of(
                    1001, new Notice.Outcome(State.CONNECTED, "", Instant.ofEpochSecond(2_000_000_000), ""),
                    1002, new Notice.Outcome(State.UNREACHABLE, "Connexion refusée", null, ""))));

    @Test
    void decodesWhatItEncodes() {
        for (Notice notice : NOTICES) {
            assertTrue(NoticeCodec.isNotice(NoticeCodec.encode(notice)));
            assertEquals(notice, NoticeCodec.decode(NoticeCodec.encode(notice)));
        }
    }

    @Test
    void keepsTheShortestFormsOfRelease080() {
        assertFormat(
                "06000000000100010000000001fffffffd0000000400000001000003e9",
                new Notice.Report(true, false, Map.of(-3, 4), Set.of(1001), false));
        assertFormat("0600000000010100000002000003eb000003e90000", new Notice.Take(List.of(1003, 1001)));
        assertFormat("06000000000102000003e90000", new Notice.Unpin(1001));
        assertFormat(
                "0600000000010300000001000003ea0100087265667573c3a965000001d1a94a2000000000",
                new Notice.Outcomes(Map.of(
                        1002,
                        new Notice.Outcome(State.UNREACHABLE, "refusée", Instant.ofEpochSecond(2_000_000_000), ""))));
    }

    @Test
    void release080ReadsThatRebalancingIsOff() {
        ByteBuffer report = NoticeCodec.encode(new Notice.Report(true, true, Map.of(), Set.of(), true));
        ByteBuffer fieldsOf080 = report.slice(0, 17);
        assertEquals(new Notice.Report(false, true, Map.of(), Set.of(), false), NoticeCodec.decode(fieldsOf080));
    }

    @Test
    void keepsTheFormatOfRelease080() {
        assertFormat("0600000000010600000001000003e90000", new Notice.Prepared(List.of(1001), false));
        assertFormat(
                "060000000001040000000001000003e903",
                new Notice.Reaches(false, Map.of(1001, Reach.AUTHENTICATION_FAILED)));
        assertFormat(
                "0600000000010300000001000003ea" + "0000000000000000000000" + "000000010005302e382e30",
                new Notice.Outcomes(Map.of(1002, new Notice.Outcome(State.CONNECTED, "", null, "0.8.0"))));
    }

    @Test
    void appendsTheCredentialsToTheFormatOfRelease080() {
        assertFormat(
                "0600000000010300000001000003ea" + "0000000000000000000000" + "000000010005302e382e30"
                        + "0000000000000005" + "0000000000000007",
                new Notice.Outcomes(Map.of(
                        1002, new Notice.Outcome(State.CONNECTED, "", null, "0.8.0", Instant.ofEpochMilli(5), 7))));
    }

    private static void assertFormat(String hex, Notice notice) {
        ByteBuffer released = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
        assertEquals(notice, NoticeCodec.decode(released));
        assertEquals(released, NoticeCodec.encode(notice));
    }

    @Test
    void aNoticeIsARosterMessageWithoutEffect() {
        for (Notice notice : NOTICES) {
            RosterMessage message = RosterMessage.read(NoticeCodec.encode(notice));
            assertEquals(RosterMessage.Kind.RESUME, message.kind());
            assertEquals(0, message.argument());
        }
    }

    @Test
    void ignoresALaterVersion() {
        assertNull(NoticeCodec.decode(NoticeCodec.encode(NOTICES.get(0)).put(5, (byte) 2)));
    }

    @Test
    void rejectsTruncatedNoticesAndOversizedLists() {
        for (Notice notice : NOTICES) {
            ByteBuffer bytes = NoticeCodec.encode(notice);
            // A notice is complete without its padding, and without the last byte that release 0.8.0 lacks.
            for (int length = 6; length < bytes.limit() - Integer.BYTES; length++) {
                ByteBuffer truncated = bytes.slice(0, length);
                assertThrows(IllegalArgumentException.class, () -> NoticeCodec.decode(truncated));
            }
        }
        ByteBuffer oversized = NoticeCodec.encode(NOTICES.get(1)).putInt(7, Integer.MAX_VALUE);
        assertThrows(IllegalArgumentException.class, () -> NoticeCodec.decode(oversized));
    }
}
