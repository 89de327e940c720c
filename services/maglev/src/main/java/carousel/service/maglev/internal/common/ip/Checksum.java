package carousel.service.maglev.internal.common.ip;

import java.nio.ByteBuffer;

/** The internet checksum (RFC 1071): ones' complement of the ones' complement sum of 16-bit words. */
public final class Checksum {
    private Checksum() {}

    /** Adds the words between two offsets to a sum. An odd final byte is padded with zero. */
    public static long add(long sum, ByteBuffer bytes, int start, int end) {
        long total = sum;
        int at = start;
        for (; at + Integer.BYTES <= end; at += Integer.BYTES) {
            total += bytes.getInt(at) & 0xffff_ffffL;
        }
        if (at + Short.BYTES <= end) {
            total += bytes.getShort(at) & 0xffffL;
            at += Short.BYTES;
        }
        return at < end ? total + ((bytes.get(at) & 0xffL) << Byte.SIZE) : total;
    }

    /** Folds a sum to 16 bits. The result is 0xffff for data that includes a correct checksum. */
    public static int fold(long sum) {
        // Adding a value to itself rotated by half puts the sum of its halves, with end-around carry, in the upper
        // half.
        int folded = (int) ((sum + Long.rotateLeft(sum, Integer.SIZE)) >>> Integer.SIZE);
        return (folded + Integer.rotateLeft(folded, Short.SIZE)) >>> Short.SIZE;
    }

    /** Returns the checksum field for a sum that was computed with that field set to zero. */
    public static short of(long sum) {
        return (short) ~fold(sum);
    }

    /** Recomputes the checksum of the IPv4 header at an offset. */
    public static void updateHeader(ByteBuffer bytes, int start) {
        bytes.putShort(start + 10, (short) 0);
        bytes.putShort(start + 10, of(add(0, bytes, start, start + (bytes.get(start) & 0xf) * Integer.BYTES)));
    }

    /** Returns the sum of the two 32-bit halves. */
    public static long halves(long word) {
        return (word >>> Integer.SIZE) + (word & 0xffff_ffffL);
    }
}
