package carousel.compression.message;

import java.nio.ByteBuffer;

/** A reusable direct buffer that grows to fit the largest message. Not thread-safe. */
public final class DirectBuffer {
    private ByteBuffer buffer = ByteBuffer.allocateDirect(0);

    /** Returns the cleared buffer, with at least the given capacity. The memory is reused unless it has to grow. */
    public ByteBuffer ofAtLeast(int wantedBytes) {
        if (buffer.capacity() < wantedBytes) {
            buffer = ByteBuffer.allocateDirect(Math.max(wantedBytes, 2 * buffer.capacity()));
        }
        return buffer.clear();
    }

    /** Returns the source if it is direct, or else a direct copy of its remaining bytes. The source is not changed. */
    public ByteBuffer directViewOf(ByteBuffer source) {
        if (source.isDirect()) {
            return source;
        }
        int position = source.position();
        ByteBuffer copy = ofAtLeast(source.remaining()).put(source).flip();
        source.position(position);
        return copy;
    }

    public void free() {
        buffer = ByteBuffer.allocateDirect(0);
    }
}
