package carousel.crypto.libcrypto.internal;

import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.nio.ByteBuffer;

/**
 * Reusable memory with a known address, which grows to fit the largest packet. If an array were passed to JNA instead,
 * the JVM would copy all of it twice, and free the copy without erasing it.
 */
final class NativeBuffer {
    private static final int INITIAL_BYTES = 2048;

    private ByteBuffer bytes = ByteBuffer.allocateDirect(INITIAL_BYTES);
    private long address = addressOf(bytes);

    /** Returns the memory, with at least the given capacity. Its contents are undefined, and its address may change. */
    ByteBuffer ofAtLeast(int wantedBytes) {
        if (bytes.capacity() < wantedBytes) {
            wipe();
            bytes = ByteBuffer.allocateDirect(Math.max(wantedBytes, 2 * bytes.capacity()));
            address = addressOf(bytes);
        }
        return bytes;
    }

    long address() {
        return address;
    }

    void wipe() {
        bytes.put(0, new byte[bytes.capacity()]);
    }

    private static long addressOf(ByteBuffer direct) {
        return Pointer.nativeValue(Native.getDirectBufferPointer(direct));
    }
}
