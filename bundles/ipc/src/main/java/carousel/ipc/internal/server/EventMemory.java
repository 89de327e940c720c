package carousel.ipc.internal.server;

import carousel.api.internal.os.RegionPool;
import carousel.api.internal.os.SharedMemory.Region;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the queued events of all clients. Members of a group receive the same events, so they share the copy made for
 * the first member. Many slow members therefore need no more memory than one. Use it on the event loop only.
 */
final class EventMemory {
    /** Covers the usual variation of a slow reader's backlog, so that memory is not mapped and unmapped all the time. */
    static final int MAX_SPARE_BYTES = 16 << 20;

    private static final int INDEX_BITS = 8;
    /** The multiplier for Fibonacci hashing: 2^32 divided by the golden ratio. */
    private static final int SPREAD = 0x9E3779B9;

    /** The location of a recently copied event, indexed by a hash of its content. */
    private static final class RecentCopy {
        private EventChunk chunk = EventChunk.NONE;
        private int at;
        private long copyNumber;
    }

    private final RegionPool pool;
    private final RecentCopy[] recentCopies = new RecentCopy[1 << INDEX_BITS];
    private long bytes;
    private long copies;

    EventMemory(RegionPool pool) {
        this.pool = pool;
        for (int i = 0; i < recentCopies.length; i++) {
            recentCopies[i] = new RecentCopy();
        }
    }

    /** Returns the size of all chunks that are in use. */
    long bytes() {
        return bytes;
    }

    /**
     * Adds an event, given as header and payload, to a client's queue. If another queue has recently stored an equal
     * event, its copy is shared. One queue never refers to the same copy twice; otherwise a series of equal events
     * could grow that queue on the heap without counting towards the memory limit.
     *
     * @throws IOException when the operating system has no memory
     */
    void add(EventQueue queue, ByteBuffer head, ByteBuffer tail) throws IOException {
        RecentCopy recent = recentCopies[key(head, tail)];
        if (recent.copyNumber <= queue.lastCopyNumber() || !recent.chunk.holds(recent.at, head, tail)) {
            recent.chunk = queue.chunkFor(head.remaining() + tail.remaining());
            recent.at = recent.chunk.write(head, tail);
            recent.copyNumber = ++copies;
        }
        queue.append(recent.chunk, recent.at, recent.copyNumber);
    }

    /** Hashes the whole header, which identifies the sender and the fragment, and both ends of the payload. */
    private static int key(ByteBuffer head, ByteBuffer tail) {
        int length = tail.remaining();
        int key = length;
        for (int at = head.position(); at <= head.limit() - Long.BYTES; at += Long.BYTES) {
            key = 31 * key + Long.hashCode(head.getLong(at));
        }
        if (length >= Integer.BYTES) {
            key = 31 * key + tail.getInt(tail.position());
            key = 31 * key + tail.getInt(tail.limit() - Integer.BYTES);
        }
        return (key * SPREAD) >>> (Integer.SIZE - INDEX_BITS);
    }

    EventChunk take(EventQueue writer, int minBytes) throws IOException {
        Region region = pool.take(minBytes);
        count(writer, region.bytes().capacity());
        return new EventChunk(writer, region);
    }

    private void count(@Nullable EventQueue writer, int chunkBytes) {
        bytes += chunkBytes;
        if (writer != null) {
            writer.countChunk(chunkBytes);
        }
    }

    /** Releases one queue's reference to the chunk. */
    void release(EventChunk chunk) {
        Region free = chunk.release();
        if (free != null) {
            count(chunk.writer(), -free.bytes().capacity());
            pool.release(free);
        }
    }
}
