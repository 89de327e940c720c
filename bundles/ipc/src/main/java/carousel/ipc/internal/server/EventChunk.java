package carousel.ipc.internal.server;

import carousel.api.os.SharedMemory.Region;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** Events one behind the other, each behind its length. One queue writes them, others may share them; the memory is free when none of them needs it. */
final class EventChunk {
    private static final int LENGTH_BYTES = Integer.BYTES;

    private static final ByteBuffer NO_MEMORY = ByteBuffer.allocate(0);

    /** Holds nothing, and has no room. */
    static final EventChunk NONE = new EventChunk(null, null);

    private final @Nullable EventQueue writer;
    private final @Nullable Region region;
    /** Written up to its position; none when nobody needs the chunk any more. */
    private ByteBuffer memory;

    private int holders;

    EventChunk(@Nullable EventQueue writer, @Nullable Region region) {
        this.writer = writer;
        this.region = region;
        memory = region == null ? NO_MEMORY : region.bytes().clear();
    }

    /** Bytes of memory that an event needs. */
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

    /** Writes a copy of an event that has two parts, which stay as they are. Answers where it is. */
    int write(ByteBuffer head, ByteBuffer tail) {
        int at = memory.position();
        int length = head.remaining() + tail.remaining();
        memory.putInt(length);
        memory.put(at + LENGTH_BYTES, head, head.position(), head.remaining());
        memory.put(at + LENGTH_BYTES + head.remaining(), tail, tail.position(), tail.remaining());
        memory.position(at + neededBytes(length));
        return at;
    }

    /** Whether the same event is there. */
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

    /** Where the event behind this one begins. */
    int next(int at) {
        return at + neededBytes(memory.getInt(at));
    }

    void hold() {
        holders++;
    }

    /** One holder less. Answers the memory when it was the last, and null when others need it. */
    @Nullable
    Region release() {
        if (--holders > 0) {
            return null;
        }
        memory = NO_MEMORY; // the region may be unmapped, and an access would then crash the JVM
        return region;
    }
}
