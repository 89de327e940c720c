package carousel.os.internal;

import carousel.api.internal.os.SharedMemory;
import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/** Implements shared memory with files that are mapped by mmap(2). */
public final class LibCSharedMemory extends LibCUser implements SharedMemory {
    private static final int O_RDWR = 2;
    private static final int O_CREAT = 0x40;
    private static final int O_EXCL = 0x80;
    private static final int O_CLOEXEC = 0x80000;
    private static final int O_NOFOLLOW = CpuArchitecture.noFollow(CpuArchitecture.name());
    /** Prevents open(2) from blocking if the path is a FIFO or a device. */
    private static final int O_NONBLOCK = 0x800;

    private static final int SEEK_END = 2;
    private static final int EPERM = 1;
    private static final int EINVAL = 22;
    private static final int OWNER_ONLY = 0600;

    private static final int PROT_NONE = 0;
    private static final int PROT_READ_WRITE = 3;
    private static final int MAP_SHARED = 1;
    private static final int MAP_PRIVATE = 2;
    private static final int MAP_FIXED = 0x10;
    private static final int MAP_ANONYMOUS = 0x20;
    private static final long MAP_FAILED = -1;

    /**
     * Loads the C library.
     *
     * @throws LinkageError if the C library cannot be called
     */
    public LibCSharedMemory() {
        LibC.load();
    }

    @Override
    public int pageBytes() {
        return LibC.getpagesize();
    }

    @Override
    public Region create(Path file, int sizeBytes, int userId, int groupId, boolean doubled)
            throws SystemCallException {
        String path = file.toString();
        int descriptor = LibC.open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, OWNER_ONLY);
        if (descriptor < 0) {
            throw LibC.failure();
        }
        try {
            // Reserve the space now. Otherwise a write to the mapping raises SIGBUS when the file system is full.
            int errno = LibC.posix_fallocate(descriptor, 0, sizeBytes);
            if (errno != 0) {
                throw LibC.failure(errno);
            }
            // Without CAP_CHOWN, this process remains the owner, as in libqb. A root client can still open the file.
            if (LibC.fchown(descriptor, userId, groupId) != 0 && Native.getLastError() != EPERM) {
                throw LibC.failure();
            }
            return new MappedRegion(map(descriptor, sizeBytes, doubled), doubled ? 2L * sizeBytes : sizeBytes);
        } catch (SystemCallException e) {
            LibC.unlink(path);
            throw e;
        } finally {
            LibC.close(descriptor); // the mapping outlives the descriptor
        }
    }

    @Override
    public Region open(Path file, int sizeBytes) throws SystemCallException {
        int descriptor = LibC.open(file.toString(), O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0);
        if (descriptor < 0) {
            throw LibC.failure();
        }
        try {
            if (LibC.lseek(descriptor, 0, SEEK_END) < sizeBytes) {
                throw LibC.failure(EINVAL);
            }
            return new MappedRegion(map(descriptor, sizeBytes, false), sizeBytes);
        } finally {
            LibC.close(descriptor); // the mapping outlives the descriptor
        }
    }

    @Override
    public Region allocate(int sizeBytes) throws SystemCallException {
        return new MappedRegion(
                mapped(LibC.mmap(0, sizeBytes, PROT_READ_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)), sizeBytes);
    }

    private static long map(int descriptor, long sizeBytes, boolean doubled) throws SystemCallException {
        if (!doubled) {
            return mapped(LibC.mmap(0, sizeBytes, PROT_READ_WRITE, MAP_SHARED, descriptor, 0));
        }
        long reserved = mapped(LibC.mmap(0, 2 * sizeBytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
        for (long at = reserved; at <= reserved + sizeBytes; at += sizeBytes) {
            if (LibC.mmap(at, sizeBytes, PROT_READ_WRITE, MAP_SHARED | MAP_FIXED, descriptor, 0) == MAP_FAILED) {
                SystemCallException failure = LibC.failure();
                LibC.munmap(reserved, 2 * sizeBytes);
                throw failure;
            }
        }
        return reserved;
    }

    private static long mapped(long address) throws SystemCallException {
        if (address == MAP_FAILED) {
            throw LibC.failure();
        }
        return address;
    }

    /**
     * A mapped region. On all 64-bit platforms, glibc stores a semaphore in one int64: the value in the low half and
     * the number of waiters in the high half (ipc-wire 2.1). This class updates it directly, and calls the library only
     * to wake a waiter.
     */
    private static final class MappedRegion extends LibCUser implements Region {
        private static final VarHandle LONGS =
                MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

        /** Always 0. It is volatile so that the JIT compiler cannot remove the allocation in raisePendingFault. */
        private static volatile int zero;

        private final long address;
        private final long sizeBytes;
        private final ByteBuffer bytes;
        private boolean closed;

        MappedRegion(long address, long sizeBytes) {
            this.address = address;
            this.sizeBytes = sizeBytes;
            bytes = new Pointer(address).getByteBuffer(0, sizeBytes).order(ByteOrder.nativeOrder());
        }

        @Override
        public ByteBuffer bytes() {
            return bytes;
        }

        @Override
        public void openSemaphore(int offset) {
            requireOpen();
            LibC.sem_init(address + offset, 1, 0);
        }

        @Override
        public void post(int offset) {
            requireOpen();
            for (; ; ) {
                long now = read(offset);
                if (now >>> Integer.SIZE != 0) {
                    LibC.sem_post(address + offset);
                    return;
                }
                if (LONGS.compareAndSet(bytes, offset, now, now + 1)) {
                    raisePendingFault();
                    return;
                }
            }
        }

        @Override
        public boolean tryTake(int offset) {
            requireOpen();
            for (; ; ) {
                long now = read(offset);
                if ((int) now == 0) {
                    return false;
                }
                if (LONGS.compareAndSet(bytes, offset, now, now - 1)) {
                    raisePendingFault();
                    return true;
                }
            }
        }

        @Override
        public int value(int offset) {
            requireOpen();
            return (int) read(offset);
        }

        private long read(int offset) {
            long value = (long) LONGS.getVolatile(bytes, offset);
            raisePendingFault(); // The value is garbage if the file was truncated.
            return value;
        }

        /**
         * Makes the JVM throw a pending InternalError now. After an access to a mapping whose file was truncated, the
         * JVM continues and throws only when the thread next enters the VM runtime, which can be anywhere. Allocating a
         * two-dimensional array is the cheapest operation that always enters it; returning from a native method does
         * not.
         */
        private static void raisePendingFault() {
            var _ = new byte[zero][0];
        }

        private void requireOpen() {
            if (closed) {
                throw new IllegalStateException("The shared memory region is closed.");
            }
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                LibC.munmap(address, sizeBytes);
            }
        }
    }
}
