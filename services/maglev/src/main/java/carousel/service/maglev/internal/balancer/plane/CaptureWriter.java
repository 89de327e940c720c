package carousel.service.maglev.internal.balancer.plane;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Writes IP packets as a capture that {@code tcpdump} and Wireshark read. */
final class CaptureWriter {
    private static final int NANOSECONDS = 0xa1b23c4d;
    private static final int VERSION = 0x0002_0004;
    private static final int MAX_RECORD_BYTES = 262_144;
    private static final int RAW = 101;
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private final OutputStream output;

    CaptureWriter(OutputStream output) throws IOException {
        this.output = output;
        output.write(ByteBuffer.allocate(24)
                .putInt(NANOSECONDS)
                .putInt(VERSION)
                .putLong(0)
                .putInt(MAX_RECORD_BYTES)
                .putInt(RAW)
                .array());
    }

    /** Writes a packet with its time in nanoseconds since the Unix epoch. */
    void write(long nanos, ByteBuffer bytes, int start, int end) throws IOException {
        int length = end - start;
        output.write(ByteBuffer.allocate(16 + length)
                .putInt((int) (nanos / NANOS_PER_SECOND))
                .putInt((int) (nanos % NANOS_PER_SECOND))
                .putInt(length)
                .putInt(length)
                .put(16, bytes, start, length)
                .array());
    }
}
