package carousel.service.cpg.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.os.RegionPool;
import carousel.api.internal.os.SharedMemory.Region;
import carousel.api.loop.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Provides the memory in which large messages wait. On the heap, they would survive young collections and fill the old
 * generation, so they are kept in pooled memory outside it. The heap is the fallback for a node that cannot map memory.
 * The callers limit the amount. Use it on the event loop unless a method states otherwise.
 */
final class MessageMemory {
    private static final Logger LOG = SubsystemLog.of("CPG");

    /** Smaller blocks come from the heap. For them, the additional copy would cost more than the collector's work. */
    static final int MIN_POOLED_BYTES = 128 << 10;

    /** Covers the usual variation of a flood's backlog, so that a flood does not keep mapping and unmapping memory. */
    private static final long MAX_SPARE_BYTES = 32 << 20;

    /** A piece of memory with one owner, which must release it exactly once. Any thread may do that. */
    static final class Block {
        /** The content ends at the position. */
        final ByteBuffer bytes;

        private final @Nullable Runnable release;

        private Block(ByteBuffer bytes, @Nullable Runnable release) {
            this.bytes = bytes;
            this.release = release;
        }

        static Block onHeap(int sizeBytes) {
            return new Block(ByteBuffer.allocate(sizeBytes), null);
        }

        /** Returns the content if it is exactly a heap array that is never reused, and otherwise null. */
        @SuppressWarnings("ByteBufferBackingArray") // a block without a release action is from ByteBuffer.allocate
        byte @Nullable [] ownArray() {
            return release == null && !bytes.hasRemaining() ? bytes.array() : null;
        }

        /** Appends bytes without modifying their buffer. */
        void append(ByteBuffer source, int at, int length) {
            bytes.put(bytes.position(), source, at, length).position(bytes.position() + length);
        }

        void release() {
            if (release != null) {
                release.run();
            }
        }
    }

    private volatile RegionPool.@Nullable Allocator allocator;
    private @Nullable EventLoop loop;

    /** Created for the first large message. */
    private @Nullable RegionPool pool;

    private boolean hasWarned;

    /** Sets the source of off-heap memory, or null if there is none. Thread-safe. */
    void setAllocator(RegionPool.@Nullable Allocator newAllocator) {
        allocator = newAllocator;
    }

    void attach(EventLoop nodeLoop) {
        loop = nodeLoop;
    }

    /** Unmaps the spare memory. Blocks that listeners still need are unmapped when they are released. */
    void detach() {
        if (pool != null) {
            pool.close();
        }
        pool = null;
        loop = null;
        hasWarned = false;
    }

    /** Returns whether a block of this size would be outside the heap. */
    boolean isPooled(int sizeBytes) {
        return sizeBytes >= MIN_POOLED_BYTES && allocator != null;
    }

    /** Returns an empty block with at least this capacity, and less than twice as much. */
    Block take(int minBytes) {
        EventLoop attached = loop;
        if (attached == null || !isPooled(minBytes)) {
            return Block.onHeap(minBytes);
        }
        if (pool == null) {
            pool = new RegionPool(this::allocate, MAX_SPARE_BYTES, attached);
        }
        RegionPool source = pool;
        try {
            Region region = source.take(minBytes);
            return new Block(region.bytes().clear(), () -> source.release(region));
        } catch (IOException e) {
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn("Cannot map memory for large messages, so they use the Java heap: {}", e.getMessage());
            }
            return Block.onHeap(minBytes);
        }
    }

    private Region allocate(int sizeBytes) throws IOException {
        RegionPool.Allocator current = allocator;
        if (current == null) {
            throw new IOException("the bundle carousel.native has stopped");
        }
        return current.allocate(sizeBytes);
    }
}
