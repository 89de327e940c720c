package carousel.compression.message;

import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * An output stream with a size limit. It discards excess bytes instead of throwing, and {@link #copyTo} then returns
 * false.
 */
public final class MessageSink extends OutputStream {
    private final MessageBytes bytes = new MessageBytes();
    private byte[] array = {};
    private int capacityBytes;
    private long writtenBytes;

    /** Starts a new stream with the given limit in bytes. */
    public void start(int limitBytes) {
        array = bytes.ofAtLeast(limitBytes);
        capacityBytes = limitBytes;
        writtenBytes = 0;
    }

    @Override
    public void write(int value) {
        if (writtenBytes < capacityBytes) {
            array[(int) writtenBytes] = (byte) value;
        }
        writtenBytes++;
    }

    @Override
    public void write(byte[] source, int offset, int length) {
        if (length <= capacityBytes - writtenBytes) {
            System.arraycopy(source, offset, array, (int) writtenBytes, length);
        }
        writtenBytes += length;
    }

    /** Overwrites a byte that was already written. */
    public void set(int offset, int value) {
        if (offset < Math.min(writtenBytes, capacityBytes)) {
            array[offset] = (byte) value;
        }
    }

    /** Copies the stream to the target. Returns false, without copying, if the stream exceeded its limit. */
    public boolean copyTo(ByteBuffer target) {
        if (writtenBytes > capacityBytes) {
            return false;
        }
        target.put(array, 0, (int) writtenBytes);
        return true;
    }

    public void free() {
        bytes.free();
        array = new byte[0];
    }
}
