package carousel.recorder.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The flight data that a process left in its recording file because it did not exit cleanly.
 *
 * @param processId the id of that process
 * @param lastEpochMillis the time of its last record
 */
record RecoveredFlightData(long processId, long lastEpochMillis, List<ByteBuffer> parts) implements FlightRecords {
    /** Reads a crashed process's recording file, skipping invalid segments. Returns null if none is valid. */
    static @Nullable RecoveredFlightData read(Path file, int segmentBytes) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        List<ByteBuffer> segments = new ArrayList<>();
        for (int at = 0; at + segmentBytes <= bytes.capacity(); at += segmentBytes) {
            ByteBuffer segment = bytes.slice(at, segmentBytes).order(ByteOrder.nativeOrder());
            if (FlightSegment.isValid(segment)) {
                segments.add(segment);
            }
        }
        if (segments.isEmpty()) {
            return null;
        }
        segments.sort(Comparator.comparingLong(FlightSegment::sequence));
        ByteBuffer last = segments.get(segments.size() - 1);
        return new RecoveredFlightData(
                FlightSegment.processId(last),
                FlightSegment.lastEpochMillis(last),
                segments.stream().map(FlightSegment::records).toList());
    }

    @Override
    public int lengthBytes() {
        return parts.stream().mapToInt(ByteBuffer::remaining).sum();
    }

    @Override
    public void writeTo(WritableByteChannel channel) throws IOException {
        for (ByteBuffer part : parts) {
            ByteBuffer written = part.duplicate();
            while (written.hasRemaining()) {
                channel.write(written);
            }
        }
    }
}
