package carousel.service.maglev.xdp.internal;

import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The memory of a BPF map, shared with the kernel. It must not be accessed after {@link #close}. */
final class Mapping implements AutoCloseable {
    private static final int READ_AND_WRITE = 3;
    private static final int SHARED = 1;
    private static final int PAGE_BYTES = 4096;

    private final long address;
    private final long length;
    private final long mapBytes;

    /** Maps the first bytes of a BPF map, which must have the flag {@code BPF_F_MMAPABLE}. */
    Mapping(int descriptor, long bytes) throws SystemCallException {
        mapBytes = bytes;
        length = (bytes + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
        address = LibC.mmap(0, length, READ_AND_WRITE, SHARED, descriptor, 0);
        if (address == -1) {
            throw LibC.failure(Native.getLastError());
        }
    }

    /** Returns the mapped bytes, in the XDP program's byte order. */
    ByteBuffer bytes() {
        return new Pointer(address).getByteBuffer(0, mapBytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    @Override
    public void close() {
        LibC.munmap(address, length);
    }
}
