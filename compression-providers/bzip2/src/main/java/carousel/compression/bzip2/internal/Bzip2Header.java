package carousel.compression.bzip2.internal;

/**
 * The header of a bzip2 stream: {@code BZh} and a digit, which is the maximum block size in units of 100,000 bytes. The
 * encoder and decoder allocate several times that size for each message. Messages are much smaller than a block, so to
 * save memory both are given a lower digit than the one on the wire.
 */
final class Bzip2Header {
    static final int DIGIT_OFFSET = 3;

    private static final int MAX_BLOCK_DIGIT = 9;
    private static final int BLOCK_UNIT_BYTES = 100_000;

    private Bzip2Header() {}

    /**
     * Returns the lowest block size digit whose block can hold a message. Allows for bzip2's run-length encoding, which
     * can enlarge the message by 25%.
     */
    static int digitFor(int messageBytes) {
        long blockBytes = messageBytes * 5L / 4 + 100;
        return (int) Math.min(MAX_BLOCK_DIGIT, 1 + blockBytes / BLOCK_UNIT_BYTES);
    }

    /** Returns whether a stream starts with a bzip2 header. */
    static boolean isPresent(byte[] stream, int streamBytes) {
        return streamBytes > DIGIT_OFFSET
                && stream[0] == 'B'
                && stream[1] == 'Z'
                && stream[2] == 'h'
                && stream[DIGIT_OFFSET] >= '1'
                && stream[DIGIT_OFFSET] <= '9';
    }
}
