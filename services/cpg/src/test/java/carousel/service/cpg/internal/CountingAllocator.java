package carousel.service.cpg.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.api.os.RegionPool;
import carousel.api.os.SharedMemory.Region;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Allocates regions on the heap and counts them. Closing a region overwrites it, so that a later read is noticed. */
final class CountingAllocator implements RegionPool.Allocator {
    long mappedBytes;
    int allocations;
    boolean isExhausted;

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
            assertFalse(isClosed, "the region is unmapped");
            return bytes;
        }

        @Override
        public void close() {
            mappedBytes -= bytes().capacity();
            bytes.clear().put(new byte[bytes.capacity()]);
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
