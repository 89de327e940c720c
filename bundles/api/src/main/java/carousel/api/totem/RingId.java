package carousel.api.totem;

import org.jspecify.annotations.Nullable;

/**
 * Identifies a ring (totem-wire 3). The string form is Corosync's, with both numbers in hexadecimal: {@code 1.d}.
 *
 * @param representative the lowest node id in the ring, an unsigned 32-bit number
 * @param sequence a number that increases with each new ring
 */
public record RingId(int representative, long sequence) {
    /** The id that is used before the first ring has formed. */
    public static final RingId NONE = new RingId(0, 0);

    /**
     * Compares both numbers. This method and {@link #hashCode} are written explicitly because the first call of a
     * generated record method adds several milliseconds to the node's startup.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RingId ring && ring.representative == representative && ring.sequence == sequence;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(sequence) * 31 + representative;
    }

    @Override
    public String toString() {
        return Integer.toHexString(representative) + "." + Long.toHexString(sequence);
    }
}
