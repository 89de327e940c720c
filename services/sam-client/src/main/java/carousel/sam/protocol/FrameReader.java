package carousel.sam.protocol;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import org.jspecify.annotations.Nullable;

/** Reassembles frames from the bytes of a channel. Not thread-safe. */
public final class FrameReader {
    private static final int INITIAL_CAPACITY_BYTES = 512;

    private final ReadableByteChannel channel;
    private ByteBuffer received = ByteBuffer.allocate(INITIAL_CAPACITY_BYTES);

    /** Creates a reader for a blocking or non-blocking channel. */
    public FrameReader(ReadableByteChannel channel) {
        this.channel = channel;
    }

    /**
     * Reads from the channel once. Blocks if the channel is in blocking mode and has no data.
     *
     * @throws EOFException if the peer has closed the connection
     */
    public void fill() throws IOException {
        if (channel.read(received) < 0) {
            throw new EOFException("the other side has closed the connection");
        }
    }

    /**
     * Returns the next frame from the bytes that have been read.
     *
     * @return the frame, or null if it is not complete yet
     * @throws IOException if the header has an unknown kind or an invalid length
     */
    public @Nullable Frame next() throws IOException {
        if (received.position() < Frame.HEADER_BYTES) {
            return null;
        }
        Frame.Kind kind = Frame.Kind.of(received.get(0));
        int length = received.getInt(1);
        if (kind == null || length < 0 || length > Frame.MAX_CONTENT_BYTES) {
            throw new IOException("invalid frame header: kind " + received.get(0) + ", length " + length);
        }
        int end = Frame.HEADER_BYTES + length;
        if (received.position() < end) {
            growIfFull(end);
            return null;
        }
        byte[] content = new byte[length];
        received.get(Frame.HEADER_BYTES, content);
        received.flip().position(end);
        if (received.capacity() > INITIAL_CAPACITY_BYTES && received.remaining() <= INITIAL_CAPACITY_BYTES) {
            received = ByteBuffer.allocate(INITIAL_CAPACITY_BYTES).put(received);
        } else {
            received.compact();
        }
        return Frame.of(kind, content);
    }

    /** Grows the buffer only when it is full, so that a large length in a header alone allocates nothing. */
    private void growIfFull(int end) {
        if (!received.hasRemaining()) {
            int larger = Math.min(end, 4 * received.capacity());
            received = ByteBuffer.allocate(larger).put(received.flip());
        }
    }
}
