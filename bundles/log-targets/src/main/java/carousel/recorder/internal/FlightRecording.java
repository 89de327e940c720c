package carousel.recorder.internal;

import carousel.logging.LogLine;
import carousel.logging.LogSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayDeque;

/**
 * Keeps the most recent 8 MiB of log lines in a {@link SegmentStore}, in the format of a flight data file. Segments
 * ({@link FlightSegment}) are allocated on demand, and the oldest is overwritten when all are full. Used only by the
 * log thread.
 */
final class FlightRecording implements LogSink, FlightRecords {
    /** The same capacity as Corosync's blackbox. */
    static final int CAPACITY_BYTES = 8 << 20;

    static final int SEGMENT_BYTES = 256 << 10;

    private final FlightRecord record = new FlightRecord();
    private final SegmentStore store;
    private final int maxSegments;
    private final int segmentBytes;
    private long sequence;

    private record FullSegment(int number, int recordBytes) {}

    /** The segments before the current one, the oldest first. */
    private final ArrayDeque<FullSegment> full = new ArrayDeque<>();

    /** The segment being filled. Its records reach the store at the next flush. */
    private final ByteBuffer current;

    private int currentNumber;
    private int storedBytes;

    FlightRecording(SegmentStore store) {
        this(store, CAPACITY_BYTES / SEGMENT_BYTES, SEGMENT_BYTES);
    }

    /** @param segmentBytes at least {@link FlightRecord#MAX_BYTES} plus the segment header */
    FlightRecording(SegmentStore store, int maxSegments, int segmentBytes) {
        this.store = store;
        this.maxSegments = maxSegments;
        this.segmentBytes = segmentBytes;
        current = ByteBuffer.allocateDirect(segmentBytes).order(ByteOrder.nativeOrder());
        FlightSegment.begin(current, ++sequence);
        storedBytes = current.position();
    }

    @Override
    public String name() {
        return "the flight recorder";
    }

    @Override
    public void write(LogLine line) {
        for (ByteBuffer bytes : record.encode(line)) {
            if (current.remaining() < bytes.remaining()) {
                beginSegment();
            }
            FlightSegment.add(current, bytes, line.epochMillis());
        }
    }

    private void beginSegment() {
        flush();
        full.addLast(new FullSegment(currentNumber, storedBytes - FlightSegment.HEADER_BYTES));
        currentNumber =
                full.size() < maxSegments ? full.size() : full.removeFirst().number();
        FlightSegment.begin(current, ++sequence);
        storedBytes = current.position();
        // If the segment is reused, replace its old header before any new records are stored.
        store.store(currentNumber, current, storedBytes);
    }

    @Override
    public void flush() {
        if (storedBytes < current.position()) {
            store.store(currentNumber, current, storedBytes);
            storedBytes = current.position();
        }
    }

    @Override
    public int lengthBytes() {
        return full.stream().mapToInt(FullSegment::recordBytes).sum() + current.position() - FlightSegment.HEADER_BYTES;
    }

    @Override
    public void writeTo(WritableByteChannel channel) throws IOException {
        for (FullSegment segment : full) {
            ByteBuffer stored = store.load(segment.number(), segmentBytes);
            write(channel, stored.slice(FlightSegment.HEADER_BYTES, segment.recordBytes()));
        }
        write(channel, FlightSegment.records(current));
    }

    private static void write(WritableByteChannel channel, ByteBuffer records) throws IOException {
        while (records.hasRemaining()) {
            channel.write(records);
        }
    }

    /** Releases the store. The recording must not be used afterwards. */
    void close() {
        full.clear();
        store.close();
    }
}
