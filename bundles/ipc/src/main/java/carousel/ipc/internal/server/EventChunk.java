package carousel.ipc.internal.server;

import carousel.api.internal.os.SharedMemory.Region;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * A block of consecutive events, each preceded by its length. One queue writes it and others may share it. Its memory
 * is released when the last queue releases it.
 */
final class EventChunk {
    private static final int LENGTH_BYTES = Integer.BYTES;

    private static final ByteBuffer NO_MEMORY = ByteBuffer.allocate(0);

    static final EventChunk NONE = new EventChunk(null, null);

    private final @Nullable EventQueue writer;
    private final @Nullable Region region;
    /** The stored events, up to the buffer's position. Replaced by an empty buffer when the chunk is freed. */
    private ByteBuffer memory;

    private int holders;

    EventChunk(@Nullable EventQueue writer, @Nullable Region region) {
        this.writer = writer;
        this.region = region;
        memory = region == null ? NO_MEMORY : region.bytes().clear();
    }

    /** Returns the memory that an event of this length needs. */
    static int neededBytes(int eventBytes) {
        return LENGTH_BYTES + eventBytes;
    }

    @Nullable
    EventQueue writer() {
        return writer;
    }

    boolean hasCapacity(int eventBytes) {
        return memory.remaining() >= neededBytes(eventBytes);
    }

    /** Copies an event from two buffers without modifying them, and returns its offset. */
    int write(ByteBuffer head, ByteBuffer tail) {
        int at = memory.position();
        int length = head.remaining() + tail.remaining();
        memory.putInt(length);
        memory.put(at + LENGTH_BYTES, head, head.position(), head.remaining());
        memory.put(at + LENGTH_BYTES + head.remaining(), tail, tail.position(), tail.remaining());
        memory.position(at + neededBytes(length));
        return at;
    }

    /** Returns whether an equal event is stored at the offset. */
    boolean holds(int at, ByteBuffer head, ByteBuffer tail) {
        return at < memory.position()
                && memory.getInt(at) == head.remaining() + tail.remaining()
                && memory.slice(at + LENGTH_BYTES, head.remaining()).equals(head)
                && memory.slice(at + LENGTH_BYTES + head.remaining(), tail.remaining())
                        .equals(tail);
    }

    ByteBuffer event(int at) {
        return memory.slice(at + LENGTH_BYTES, memory.getInt(at)).order(ByteOrder.nativeOrder());
    }

    int next(int at) {
        return at + neededBytes(memory.getInt(at));
    }

    void hold() {
        holders++;
    }

    /** Drops one queue's reference. Returns the memory to free if it was the last reference, otherwise null. */
    @Nullable
    Region release() {
        if (--holders > 0) {
            return null;
        }
        memory = NO_MEMORY; // the region may be unmapped, and an access would then crash the JVM
        return region;
    }
}
