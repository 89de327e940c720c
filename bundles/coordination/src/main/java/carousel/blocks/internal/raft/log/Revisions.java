package carousel.blocks.internal.raft.log;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;

/**
 * Gives each log index its revision (Z-15).
 *
 * @param base the lowest revision. It rises with each change
 * @param baseIndex the index whose revision is the base. It is 0 in the numbering of release 0.8.0, whose revisions are
 *     1 apart
 */
public record Revisions(long base, long baseIndex) {
    public static final Revisions NONE = new Revisions(0, 0);

    /** The distance of two doubles between 2^62 and 2^63. Its multiples are exact in Lua, JavaScript and JSON. */
    public static final long SPACING = 1024;

    /** The highest revision that a restore may request. It leaves 2^41 entries for the revisions that follow. */
    public static final long MAX_REQUESTED = Long.MAX_VALUE - (1L << 51);

    /** No base is lower. Protected resources may have stored such tokens, so this value must never fall. */
    private static final long FLOOR = 1L << 62;

    private static final long CLOCK_ORIGIN_MILLIS = 1_735_689_600_000L; // 2025-01-01T00:00:00Z

    /** Allows a million entries per second, and lasts until the year 2164. */
    private static final int BITS_PER_MILLISECOND = 20;

    private static final int BITS_PER_RING = 32;

    /** The number of entries that only unreachable members may have. */
    private static final long MARGIN = 1L << 24;

    /** Changes in quick succession can put the revisions this far ahead of a correct clock: one second. */
    private static final long MAX_CLOCK_LAG = 1000L << BITS_PER_MILLISECOND;

    private static final long MAX_ELAPSED_MILLIS = (1L << (62 - BITS_PER_MILLISECOND)) - (1L << 32);

    /** Precedes spaced revisions twice. Release 0.8.0 reads a negative length there, and so never miscounts them. */
    private static final long SPACED_MARK = -1;

    /**
     * Returns a base above all revisions of earlier clusters. It is a multiple of {@link #SPACING}.
     *
     * @param ringSequence replaces a clock that has not been set. It increases if the nodes keep their directories
     */
    public static long newBase(long clockMillis, long ringSequence, long highestKnownRevision) {
        long elapsedMillis = clockMillis - CLOCK_ORIGIN_MILLIS;
        long byClock = FLOOR
                + (elapsedMillis > 0 && elapsedMillis < MAX_ELAPSED_MILLIS
                        ? elapsedMillis << BITS_PER_MILLISECOND
                        : ringSequence << BITS_PER_RING);
        // The whole margin equals 16 s of the clock. Revisions that are ahead of the clock would fall after a loss of
        // all state, so it is added only if the clock has gone back, and cannot cover the unknown entries.
        long margin = byClock + MAX_CLOCK_LAG >= highestKnownRevision ? MARGIN : MARGIN * SPACING;
        return Math.max(byClock, highestKnownRevision - highestKnownRevision % SPACING + margin);
    }

    public boolean areSpaced() {
        return baseIndex > 0;
    }

    public long at(long index) {
        return areSpaced() ? base + (index - baseIndex) * SPACING : base + index;
    }

    void write(Encoder out) {
        if (areSpaced()) {
            out.putLong(SPACED_MARK).putLong(SPACED_MARK).putLong(base).putLong(baseIndex);
        } else {
            out.putLong(base);
        }
    }

    static Revisions read(Decoder in) {
        long first = in.getLong();
        return first == SPACED_MARK && in.getLong() == SPACED_MARK
                ? new Revisions(in.getLong(), in.getLong())
                : new Revisions(first, 0);
    }
}
