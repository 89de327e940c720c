package carousel.compression.message;

import java.nio.ByteBuffer;

/** A reusable array that grows to fit the largest message. Not thread-safe. */
public final class MessageBytes {
    private byte[] array = new byte[0];

    /** Returns the array, with at least the given length. */
    public byte[] ofAtLeast(int wantedBytes) {
        if (array.length < wantedBytes) {
            array = new byte[Math.max(wantedBytes, 2 * array.length)];
        }
        return array;
    }

    /** Copies the remaining bytes of a buffer to the start of the array and returns it. The buffer is not changed. */
    public byte[] copyOf(ByteBuffer source) {
        int length = source.remaining();
        byte[] copy = ofAtLeast(length);
        source.get(source.position(), copy, 0, length);
        return copy;
    }

    public void free() {
        array = new byte[0];
    }
}
