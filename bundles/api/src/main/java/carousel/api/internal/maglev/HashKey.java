package carousel.api.internal.maglev;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;

/**
 * A SipHash-2-4 key, as two 64-bit words.
 *
 * @param first bytes 0 to 7, little-endian
 * @param second bytes 8 to 15, little-endian
 */
public record HashKey(long first, long second) {
    /** The length of a key in bytes. */
    public static final int LENGTH = 16;

    /**
     * Parses a key.
     *
     * @param digits the 16 bytes in order, as 32 hexadecimal digits
     * @throws IllegalArgumentException if the string has any other form
     */
    public static HashKey parse(String digits) {
        if (digits.length() != 2 * LENGTH) {
            throw new IllegalArgumentException(
                    "The hash key has " + digits.length() + " characters, expected 32 hexadecimal digits.");
        }
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(digits)).order(ByteOrder.LITTLE_ENDIAN);
        return new HashKey(bytes.getLong(), bytes.getLong());
    }

    /** Returns the key in the format that {@link #parse} accepts. */
    @Override
    public String toString() {
        ByteBuffer bytes = ByteBuffer.allocate(LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        return HexFormat.of().formatHex(bytes.putLong(first).putLong(second).array());
    }
}
