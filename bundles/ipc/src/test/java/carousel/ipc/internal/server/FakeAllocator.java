package carousel.ipc.internal.server;

import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.api.os.RegionPool;
import carousel.api.os.SharedMemory.Region;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Allocates chunks on the heap, counts them, and detects their use after they were closed. */
final class FakeAllocator implements RegionPool.Allocator {
    long mappedBytes;
    int allocations;
    boolean exhausted;

    @Override
    public Region allocate(int sizeBytes) throws IOException {
        if (exhausted) {
            throw new IOException("Cannot allocate memory");
        }
        allocations++;
        mappedBytes += sizeBytes;
        return new HeapRegion(ByteBuffer.allocate(sizeBytes));
    }

    private final class HeapRegion implements Region {
        private final ByteBuffer bytes;
        private boolean closed;

        HeapRegion(ByteBuffer bytes) {
            this.bytes = bytes;
        }

        @Override
        public ByteBuffer bytes() {
            assertFalse(closed, "the chunk is unmapped");
            return bytes;
        }

        @Override
        public void close() {
            mappedBytes -= bytes().capacity();
            bytes.limit(0);
            closed = true;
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
