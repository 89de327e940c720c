package carousel.blocks.internal.raft.log;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;

/**
 * Identifies one history of a group. Terms and log indexes are comparable only within a cluster id.
 *
 * @param origin a random number that the first leader chose (Z-9)
 * @param generation the time of the bootstrap, or of the latest decision to continue after a loss (Z-11)
 */
public record ClusterId(long origin, long generation) {
    /** The cluster id of a member that has no state. */
    public static final ClusterId NONE = new ClusterId(0, 0);

    public boolean isNone() {
        return origin == 0;
    }

    public boolean supersedes(ClusterId other) {
        return origin == other.origin && generation > other.generation;
    }

    /** Returns whether a member of the other cluster id follows a leader of this one. */
    public boolean admits(ClusterId other) {
        return other.isNone() || equals(other) || supersedes(other);
    }

    public boolean isUnrelatedTo(ClusterId other) {
        return !isNone() && !other.isNone() && origin != other.origin;
    }

    public boolean isOlderThan(ClusterId other) {
        return generation != other.generation ? generation < other.generation : origin < other.origin;
    }

    public void write(Encoder out) {
        out.putLong(origin).putLong(generation);
    }

    public static ClusterId read(Decoder in) {
        return new ClusterId(in.getLong(), in.getLong());
    }
}
