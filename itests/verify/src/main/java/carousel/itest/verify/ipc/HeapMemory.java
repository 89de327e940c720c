package carousel.itest.verify.ipc;

import carousel.api.internal.os.SharedMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/** Simulates a client's zero-copy shared memory on the heap, without files (ipc-wire 9). */
public final class HeapMemory implements SharedMemory {
    private static final int ADDRESS = 8;
    private static final int REQUEST = 16;
    private static final int MULTICAST_ID = 2;
    private static final int MULTICAST_BYTES = 40;

    private ByteBuffer last = ByteBuffer.allocate(REQUEST).order(ByteOrder.nativeOrder());

    @Override
    public Region allocate(int sizeBytes) throws IOException {
        throw new IOException("This double has no private memory.");
    }

    @Override
    public Region create(Path file, int sizeBytes, int userId, int groupId, boolean doubled) {
        throw new UnsupportedOperationException("Only clients create shared memory files.");
    }

    @Override
    public int pageBytes() {
        return 4096;
    }

    @Override
    public Region open(Path file, int sizeBytes) {
        last = ByteBuffer.allocate(sizeBytes).order(ByteOrder.nativeOrder());
        return new HeapRegion(last);
    }

    /** Returns the server's handle for the most recently shared memory. */
    long address() {
        return last.getLong(ADDRESS);
    }

    /** Puts a multicast where the program would have. */
    void putMulticast(byte[] data) {
        last.putInt(REQUEST, MULTICAST_ID)
                .putInt(REQUEST + 8, MULTICAST_BYTES + data.length)
                .putInt(REQUEST + 32, data.length)
                .put(REQUEST + MULTICAST_BYTES, data);
    }

    private record HeapRegion(ByteBuffer bytes) implements Region {
        @Override
        public void openSemaphore(int offset) {
            throw new UnsupportedOperationException("A heap region has no semaphores.");
        }

        @Override
        public void post(int offset) {
            throw new UnsupportedOperationException("A heap region has no semaphores.");
        }

        @Override
        public boolean tryTake(int offset) {
            return false;
        }

        @Override
        public int value(int offset) {
            return 0;
        }

        @Override
        public void close() {
            // the heap's
        }
    }
}
