package carousel.totem.internal.message;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** The reassembly buffer for one member's fragmented message (totem-wire 10). */
final class ReassemblyBuffer {
    /** The size of Corosync's reassembly buffer (totem-wire 14). */
    static final int MAX_BYTES = 1_048_576 + 65_536;

    private static final int INITIAL_BYTES = 131_072;

    /** The node for which the member has sent its latest frame: itself, or a node outside the ring. */
    int sender;
    /** Number of the last fragment received, or 0 if no message is being reassembled. */
    int lastFragmented;
    /** Whether packets are discarded until the start of a new message. */
    boolean isDiscarding;

    private @Nullable ByteBuffer buffer;

    /**
     * The buffer that {@link #trim} released, until it is collected. Without its reuse, each burst of large messages
     * would leave a buffer in the old generation, and finally cause a full collection.
     */
    private @Nullable WeakReference<ByteBuffer> trimmed;

    private int length;
    private boolean wasUsed;

    /** Appends a fragment. Returns false if the message would exceed the maximum size. */
    boolean append(ByteBuffer source, int at, int bytes) {
        if (bytes > MAX_BYTES - length) {
            return false;
        }
        if (trimmed != null) {
            buffer = trimmed.get();
            trimmed = null;
        }
        ByteBuffer target = buffer;
        if (target == null || target.capacity() < length + bytes) {
            int capacity = Math.max(INITIAL_BYTES, Integer.highestOneBit(length + bytes) * 2);
            ByteBuffer grown =
                    ByteBuffer.allocate(Math.min(capacity, MAX_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
            if (target != null) {
                grown.put(0, target, 0, length);
            }
            target = grown;
            buffer = grown;
        }
        target.put(length, source, at, bytes);
        wasUsed = true;
        length += bytes;
        return true;
    }

    /** Returns the data reassembled so far, from position 0, or null if there is none. */
    @Nullable
    ByteBuffer message() {
        ByteBuffer message = buffer;
        return message == null || length == 0 ? null : message.limit(length).position(0);
    }

    int length() {
        return length;
    }

    void discard() {
        length = 0;
        if (buffer != null) {
            buffer.clear().order(ByteOrder.LITTLE_ENDIAN);
        }
    }

    /** Releases the buffer if it has not been used since the previous call. */
    void trim() {
        if (length == 0 && !wasUsed && buffer != null) {
            trimmed = new WeakReference<>(buffer);
            buffer = null;
        }
        wasUsed = false;
    }
}
