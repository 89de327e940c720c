package carousel.recorder.internal;

import java.nio.ByteBuffer;

/**
 * One segment of a recording's memory, in native byte order. Its header lets another process interpret the records.
 *
 * <pre>
 *  0  magic          u32
 *  4  used bytes     u32, including this header
 *  8  sequence       i64, increases with each new segment
 * 16  process id     i64
 * 24  last record    i64, milliseconds since 1970
 * 32  records
 * </pre>
 */
final class FlightSegment {
    static final int HEAD_BYTES = 32;

    private static final int MARK = 0xF117DA7A;
    private static final int USED = 4;
    private static final int SEQUENCE = 8;
    private static final int PROCESS = 16;
    private static final int LAST = 24;

    private FlightSegment() {}

    /** Initialises an empty segment and positions the buffer for the first record. */
    static void begin(ByteBuffer segment, long sequence) {
        segment.clear().position(HEAD_BYTES);
        segment.putInt(0, 0);
        segment.putInt(USED, HEAD_BYTES);
        segment.putLong(SEQUENCE, sequence);
        segment.putLong(PROCESS, ProcessHandle.current().pid());
        segment.putLong(LAST, 0);
        segment.putInt(0, MARK);
    }

    /** Appends a record. The used length is updated last, so a reader never sees a partial record. */
    static void add(ByteBuffer segment, ByteBuffer record, long epochMillis) {
        segment.put(record);
        segment.putLong(LAST, epochMillis);
        segment.putInt(USED, segment.position());
    }

    static boolean isOne(ByteBuffer segment) {
        int used = segment.getInt(USED);
        return segment.getInt(0) == MARK
                && used >= HEAD_BYTES
                && used <= segment.capacity()
                && used % Integer.BYTES == 0;
    }

    static long sequence(ByteBuffer segment) {
        return segment.getLong(SEQUENCE);
    }

    static long processId(ByteBuffer segment) {
        return segment.getLong(PROCESS);
    }

    static long lastEpochMillis(ByteBuffer segment) {
        return segment.getLong(LAST);
    }

    /** Returns the segment's records. */
    static ByteBuffer records(ByteBuffer segment) {
        return segment.slice(HEAD_BYTES, segment.getInt(USED) - HEAD_BYTES);
    }
}
