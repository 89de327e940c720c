package carousel.blocks.internal.replication.log;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;

/**
 * Identifies one history of a group. Terms and log indexes are comparable only within a lineage.
 *
 * @param origin a random number that the founder chose (Z-9)
 * @param generation the time of the founding, or of the latest decision to continue after a loss (Z-11)
 */
public record Lineage(long origin, long generation) {
    /** The lineage of a member that has no state. */
    public static final Lineage NONE = new Lineage(0, 0);

    public boolean isNone() {
        return origin == 0;
    }

    public boolean supersedes(Lineage other) {
        return origin == other.origin && generation > other.generation;
    }

    /** Returns whether a member of the other lineage follows a leader of this one. */
    public boolean admits(Lineage other) {
        return other.isNone() || equals(other) || supersedes(other);
    }

    public boolean isUnrelatedTo(Lineage other) {
        return !isNone() && !other.isNone() && origin != other.origin;
    }

    public boolean isOlderThan(Lineage other) {
        return generation != other.generation ? generation < other.generation : origin < other.origin;
    }

    public void write(Encoder out) {
        out.putLong(origin).putLong(generation);
    }

    public static Lineage read(Decoder in) {
        return new Lineage(in.getLong(), in.getLong());
    }
}
