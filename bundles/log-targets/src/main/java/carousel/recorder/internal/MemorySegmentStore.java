package carousel.recorder.internal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Stores flight recorder segments outside the heap. They are lost when the process exits. */
final class MemorySegmentStore implements SegmentStore {
    private final Map<Integer, ByteBuffer> segments = new HashMap<>();

    boolean contains(int number) {
        return segments.containsKey(number);
    }

    @Override
    public void store(int number, ByteBuffer segment, int storedBytes) {
        int from = contains(number) ? storedBytes : 0;
        ByteBuffer copy = segments.computeIfAbsent(
                number, absent -> ByteBuffer.allocateDirect(segment.capacity()).order(ByteOrder.nativeOrder()));
        copy.put(from, segment, from, segment.position() - from);
        copy.put(0, segment, 0, FlightSegment.HEADER_BYTES);
    }

    @Override
    public ByteBuffer load(int number, int sizeBytes) {
        return Objects.requireNonNull(segments.get(number), "a stored segment");
    }

    @Override
    public void close() {
        segments.clear();
    }
}
