package carousel.ipc.internal.server;

import carousel.api.os.SharedMemory.Region;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Iterator;

/**
 * Provides the memory for queued events. It is mapped outside the Java heap and does not count against the JVM's limit
 * on direct memory. A few released chunks are kept, because a client that is always slightly behind would otherwise
 * cause two system calls per chunk. All others are unmapped immediately. Use it on the event loop only.
 */
final class ChunkPool implements AutoCloseable {
    /** Maps private memory. */
    interface Allocator {
        Region allocate(int sizeBytes) throws IOException;
    }

    private final Allocator allocator;
    private final long maxSpareBytes;

    /** Released chunks for reuse. The most recent is first, because it is probably still in the CPU cache. */
    private final ArrayDeque<Region> spares = new ArrayDeque<>();

    private long spareBytes;

    ChunkPool(Allocator allocator, long maxSpareBytes) {
        this.allocator = allocator;
        this.maxSpareBytes = maxSpareBytes;
    }

    /**
     * Returns a chunk with undefined content. Its size is rounded up to a power of two, so that chunks can be reused.
     *
     * @throws IOException when the operating system has no memory
     */
    Region take(int minBytes) throws IOException {
        int sizeBytes = Integer.highestOneBit(2 * minBytes - 1);
        for (Iterator<Region> i = spares.iterator(); i.hasNext(); ) {
            Region spare = i.next();
            if (spare.bytes().capacity() == sizeBytes) {
                i.remove();
                spareBytes -= sizeBytes;
                return spare;
            }
        }
        return allocator.allocate(sizeBytes);
    }

    /** Returns a chunk to the pool. The caller must not access it again, because it may be unmapped. */
    void release(Region chunk) {
        spareBytes += chunk.bytes().capacity();
        spares.addFirst(chunk);
        trimTo(maxSpareBytes);
    }

    private void trimTo(long maxBytes) {
        while (spareBytes > maxBytes) {
            Region oldest = spares.removeLast();
            spareBytes -= oldest.bytes().capacity();
            oldest.close();
        }
    }

    /** Unmaps the spare chunks. The garbage collector does not do that. */
    @Override
    public void close() {
        trimTo(0);
    }
}
