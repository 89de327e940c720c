package carousel.blocks;

import java.util.Comparator;

/**
 * The version of a member's replicated state. Equal positions mean equal states, provided that all members are
 * configured with the same group size.
 *
 * @param epoch the sequence number of the last ring in which a majority agreed on the state, or 0 if the member has no
 *     state yet. Any two majorities share a member, so the later of two such rings has the higher number
 * @param stamp the sequence number of the last change to the state
 */
record Position(long epoch, long stamp) implements Comparable<Position> {
    static final Position NONE = new Position(0, 0);

    private static final Comparator<Position> ORDER =
            Comparator.comparingLong(Position::epoch).thenComparing(Position::stamp);

    /** Totem increases the ring sequence number by four for each ring. */
    private static final int RING_STEP_BITS = 2;

    /**
     * The number of low bits of a stamp (a change's sequence number) that count the changes within one ring. The count
     * can start at the milliseconds since {@link #CLOCK_ORIGIN_MILLIS}; 41 bits last for 69 years.
     */
    private static final int STAMP_BITS = 41;

    private static final long CLOCK_ORIGIN_MILLIS = 1_735_689_600_000L; // 2025-01-01T00:00:00Z

    /** Orders positions by epoch and then by stamp, so the newest state is the greatest. */
    @Override
    public int compareTo(Position other) {
        return ORDER.compare(this, other);
    }

    boolean isNone() {
        return epoch == 0;
    }

    /** Returns the state version after a majority agreed on the state in this ring. Stamps never go backwards. */
    Position agreedIn(long ring) {
        return new Position(ring, Math.max(stamp, base(ring)));
    }

    /**
     * Returns the first state version when no member has any state. Former members may already have used change numbers
     * in this ring, so the numbering starts at the current time in milliseconds. That avoids their numbers if they made
     * at most one change per millisecond.
     */
    static Position initial(long ring, long clockMillis) {
        return new Position(ring, base(ring) + Math.max(0, clockMillis - CLOCK_ORIGIN_MILLIS));
    }

    private static long base(long ring) {
        return ring >>> RING_STEP_BITS << STAMP_BITS;
    }

    /** Returns the state version after one more change. */
    Position next() {
        return new Position(epoch, stamp + 1);
    }
}
