package carousel.compression.lzo2.internal;

/** Writes LZO1X instructions (knet-wire Appendix A). */
final class Lzo1xWriter {
    /** The maximum distance of a match. */
    static final int MAX_DISTANCE = 49_151;

    private static final byte[] EMPTY = {};
    private static final int SHORT_DISTANCE = 2_048;
    private static final int SHORT_LENGTH = 8;
    private static final int MIDDLE_DISTANCE = 16_384;
    private static final int FAR_BIT = 16_384;
    /** The longest initial literal run whose length fits into one byte. */
    private static final int SHORT_FIRST_RUN = 238;
    /** Up to this many literals are counted in two bits of the preceding match. */
    private static final int LITERALS_IN_MATCH = 3;

    private byte[] in = EMPTY;
    private byte[] out = EMPTY;
    private int position;

    /**
     * Returns an upper bound of the compressed size. In the worst case, data that does not compress grows by a small
     * fraction.
     */
    static int boundBytes(int lengthBytes) {
        return lengthBytes + lengthBytes / 16 + 67;
    }

    /** Returns whether a match saves space, allowing for the cost of interrupting a literal run. */
    static boolean isWorthwhile(int distance, int length) {
        return length >= (distance > MIDDLE_DISTANCE ? 5 : 4);
    }

    void start(byte[] message, byte[] stream) {
        in = message;
        out = stream;
        position = 0;
    }

    /** Writes the literals from {@code literalsStart} to {@code matchStart}, followed by the match. */
    void putMatch(int literalsStart, int matchStart, int distance, int length) {
        putLiterals(literalsStart, matchStart);
        int back = distance - 1;
        if (distance <= SHORT_DISTANCE && length <= SHORT_LENGTH) {
            put((length - 1) << 5 | (back & 7) << 2);
            put(back >> 3);
            return;
        }
        if (distance <= MIDDLE_DISTANCE) {
            putLength(32, length - 2, 31);
        } else {
            back = distance - MIDDLE_DISTANCE;
            putLength(16 | (back & FAR_BIT) >> 11, length - 2, 7);
        }
        put(back << 2);
        put(back >> 6);
    }

    /** Writes the last literals and the end marker. Returns the length of the stream. */
    int end(int literalsStart, int literalsEnd) {
        putLiterals(literalsStart, literalsEnd);
        put(0x11);
        put(0);
        put(0);
        in = EMPTY;
        out = EMPTY;
        return position;
    }

    private void putLiterals(int start, int end) {
        int count = end - start;
        if (count == 0) {
            return;
        }
        if (position == 0 && count <= SHORT_FIRST_RUN) {
            put(count + 17);
        } else if (position > 0 && count <= LITERALS_IN_MATCH) {
            // The literal count goes into the low two bits of the preceding match's second-to-last byte.
            out[position - 2] |= (byte) count;
        } else {
            putLength(0, count - 3, 15);
        }
        System.arraycopy(in, start, out, position, count);
        position += count;
    }

    /** Writes an instruction with a length of at least 1: in its low bits, or in extra bytes if it exceeds the mask. */
    private void putLength(int instruction, int length, int mask) {
        if (length <= mask) {
            put(instruction | length);
            return;
        }
        put(instruction);
        int rest = length - mask;
        while (rest > 255) {
            put(0);
            rest -= 255;
        }
        put(rest);
    }

    private void put(int value) {
        out[position++] = (byte) value;
    }
}
