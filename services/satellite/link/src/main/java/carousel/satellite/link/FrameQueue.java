package carousel.satellite.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;

/**
 * The encoded frames that wait for one connection. It refers to buffers that all receivers share, so a broadcast is
 * stored once until it is encrypted. Not thread-safe.
 */
final class FrameQueue {
    /** A deque never shrinks, so one that has held more buffers than this is replaced when it is empty again. */
    private static final int MAX_KEPT_CAPACITY = 64;

    private ArrayDeque<ByteBuf> buffers = new ArrayDeque<>(2);
    private boolean hasGrown;

    /** The bytes of the first buffer that have been taken. */
    private int offset;

    private long bytes;

    /** Retains the buffer, whose content and indexes must no longer change. */
    void add(ByteBuf frames) {
        buffers.add(frames.retain());
        bytes += frames.readableBytes();
        hasGrown |= buffers.size() > MAX_KEPT_CAPACITY;
    }

    /** Appends the frames of a queue from which nothing has been taken, and empties that queue. */
    void takeAll(FrameQueue other) {
        other.buffers.forEach(this::add);
        other.clear();
    }

    boolean isEmpty() {
        return buffers.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    int buffers() {
        return buffers.size();
    }

    /** Removes the next bytes, which may end within a frame. The caller must release the result. */
    ByteBuf take(ByteBufAllocator allocator, int maxBytes) {
        int length = (int) Math.min(bytes, maxBytes);
        ByteBuf first = buffers.element();
        if (length <= first.readableBytes() - offset) {
            ByteBuf slice = first.retainedSlice(first.readerIndex() + offset, length);
            advance(length);
            return slice;
        }
        ByteBuf joined = allocator.heapBuffer(length);
        while (joined.readableBytes() < length) {
            ByteBuf next = buffers.element();
            int count = Math.min(length - joined.readableBytes(), next.readableBytes() - offset);
            joined.writeBytes(next, next.readerIndex() + offset, count);
            advance(count);
        }
        return joined;
    }

    private void advance(int count) {
        bytes -= count;
        offset += count;
        if (offset == buffers.element().readableBytes()) {
            offset = 0;
            buffers.remove().release();
            shrinkIfEmpty();
        }
    }

    private void shrinkIfEmpty() {
        if (hasGrown && buffers.isEmpty()) {
            buffers = new ArrayDeque<>(2);
            hasGrown = false;
        }
    }

    void clear() {
        buffers.forEach(ByteBuf::release);
        buffers.clear();
        shrinkIfEmpty();
        offset = 0;
        bytes = 0;
    }
}
