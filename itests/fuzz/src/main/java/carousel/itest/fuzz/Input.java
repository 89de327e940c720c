package carousel.itest.fuzz;

import java.util.Arrays;

/** Reads a fuzzer input sequentially. Reads past the end return zero. */
public final class Input {
    private final byte[] bytes;
    private int position;

    public Input(byte[] bytes) {
        this.bytes = bytes;
    }

    public boolean hasMore() {
        return position < bytes.length;
    }

    public int nextByte() {
        return position < bytes.length ? bytes[position++] & 0xff : 0;
    }

    public int nextShort() {
        return nextByte() << 8 | nextByte();
    }

    /** Returns this many bytes, or the remaining ones if fewer are left. */
    public byte[] next(int length) {
        int end = Math.min(bytes.length, position + length);
        byte[] taken = Arrays.copyOfRange(bytes, position, end);
        position = end;
        return taken;
    }

    public byte[] rest() {
        return next(bytes.length);
    }
}
