package carousel.crypto.packet;

import java.util.Arrays;

/**
 * A reusable array that grows to fit the largest packet. The JDK's ciphers work on arrays and would allocate a copy of
 * each packet if they were given direct buffers.
 */
final class WorkBuffer {
    private static final int INITIAL_BYTES = 2048;

    private byte[] bytes = new byte[INITIAL_BYTES];

    /** Returns the array, with at least the given length. Its contents are undefined. */
    byte[] ofAtLeast(int wantedBytes) {
        if (bytes.length < wantedBytes) {
            wipe();
            bytes = new byte[Math.max(wantedBytes, 2 * bytes.length)];
        }
        return bytes;
    }

    void wipe() {
        Arrays.fill(bytes, (byte) 0);
    }
}
