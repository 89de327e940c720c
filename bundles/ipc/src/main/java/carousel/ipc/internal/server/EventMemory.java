package carousel.ipc.internal.server;

import carousel.api.os.SharedMemory.Region;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The memory that events of all clients wait in. Clients in one group get the same events, one after the other: what was copied for the first of them is
 * shared by the others, so that a node with many slow programs needs no more memory than with one. On the loop only.
 */
final class EventMemory {
    private static final int INDEX_BITS = 8;
    /** Spreads similar keys over all places: 2^32 divided by the golden ratio. */
    private static final int SPREAD = 0x9E3779B9;

    /** Where a copy was made lately, by a key of its content. */
    private static final class RecentCopy {
        private EventChunk chunk = EventChunk.NONE;
        private int at;
        private long copyNumber;
    }

    private final ChunkPool pool;
    private final RecentCopy[] recentCopies = new RecentCopy[1 << INDEX_BITS];
    private long bytes;
    private long copies;

    EventMemory(ChunkPool pool) {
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
     * Adds an event that has two parts to a queue, and shares another queue's copy if there is one. A queue uses each
     * copy at most once. Otherwise a series of equal events would grow its bookkeeping on the heap without using any of
     * the memory that is limited.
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

    /** All of the head, which says whose message it is and which part of it, and the ends of the tail. */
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

    /** One queue less needs the chunk. */
    void release(EventChunk chunk) {
        Region free = chunk.release();
        if (free != null) {
            count(chunk.writer(), -free.bytes().capacity());
            pool.release(free);
        }
    }
}
