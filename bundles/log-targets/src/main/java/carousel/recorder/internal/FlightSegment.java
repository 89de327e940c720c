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
    static final int HEADER_BYTES = 32;

    private static final int MAGIC = 0xF117DA7A;
    private static final int USED_OFFSET = 4;
    private static final int SEQUENCE_OFFSET = 8;
    private static final int PROCESS_OFFSET = 16;
    private static final int LAST_TIME_OFFSET = 24;

    private FlightSegment() {}

    /** Initialises an empty segment and positions the buffer for the first record. */
    static void begin(ByteBuffer segment, long sequence) {
        segment.clear().position(HEADER_BYTES);
        segment.putInt(0, 0);
        segment.putInt(USED_OFFSET, HEADER_BYTES);
        segment.putLong(SEQUENCE_OFFSET, sequence);
        segment.putLong(PROCESS_OFFSET, ProcessHandle.current().pid());
        segment.putLong(LAST_TIME_OFFSET, 0);
        segment.putInt(0, MAGIC);
    }

    /** Appends a record. The used length is updated last, so a reader never sees a partial record. */
    static void add(ByteBuffer segment, ByteBuffer record, long epochMillis) {
        segment.put(record);
        segment.putLong(LAST_TIME_OFFSET, epochMillis);
        segment.putInt(USED_OFFSET, segment.position());
    }

    static boolean isValid(ByteBuffer segment) {
        int used = segment.getInt(USED_OFFSET);
        return segment.getInt(0) == MAGIC
                && used >= HEADER_BYTES
                && used <= segment.capacity()
                && used % Integer.BYTES == 0;
    }

    static long sequence(ByteBuffer segment) {
        return segment.getLong(SEQUENCE_OFFSET);
    }

    static long processId(ByteBuffer segment) {
        return segment.getLong(PROCESS_OFFSET);
    }

    static long lastEpochMillis(ByteBuffer segment) {
        return segment.getLong(LAST_TIME_OFFSET);
    }

    static ByteBuffer records(ByteBuffer segment) {
        return segment.slice(HEADER_BYTES, segment.getInt(USED_OFFSET) - HEADER_BYTES);
    }
}
