package carousel.itest.doubles;

import carousel.api.internal.os.RegionPool;
import carousel.api.internal.os.SharedMemory.Region;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Allocates regions on the heap, counts them, and detects their use after they were closed. Not thread-safe. */
public final class FakeAllocator implements RegionPool.Allocator {
    private long mappedBytes;
    private int allocations;
    private boolean isExhausted;

    /** Returns the total size of the regions that are not closed. */
    public long mappedBytes() {
        return mappedBytes;
    }

    /** Returns the number of regions allocated so far, including closed ones. */
    public int allocations() {
        return allocations;
    }

    /** Makes all further allocations fail. */
    public void exhaust() {
        isExhausted = true;
    }

    @Override
    public Region allocate(int sizeBytes) throws IOException {
        if (isExhausted) {
            throw new IOException("Cannot allocate memory");
        }
        allocations++;
        mappedBytes += sizeBytes;
        return new HeapRegion(ByteBuffer.allocate(sizeBytes));
    }

    private final class HeapRegion implements Region {
        private final ByteBuffer bytes;
        private boolean isClosed;

        HeapRegion(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        @Override
        public ByteBuffer bytes() {
            if (isClosed) {
                throw new AssertionError("The region was used after it was closed.");
            }
            return bytes;
        }

        @Override
        public void close() {
            mappedBytes -= bytes().capacity();
            // The limit stops a caller that kept the buffer. A slice has its own limit, but then reads zeros.
            bytes.clear().put(new byte[bytes.capacity()]).limit(0);
            isClosed = true;
        }

        @Override
        public void openSemaphore(int offset) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void post(int offset) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean tryTake(int offset) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int value(int offset) {
            throw new UnsupportedOperationException();
        }
    }
}
