package carousel.service.sam.internal.singleton;

/**
 * Whether a node can provide the service of a singleton, judged by its host, its disks or its addresses.
 *
 * @param reason the predicate of a sentence about the node, such as "cannot read /dev/sdb"; empty if it is fit
 */
public record Fitness(Level level, String reason) {
    public static final Fitness FIT = new Fitness(Level.FIT, "");

    /** The levels, from the best to the worst. */
    public enum Level {
        /** A recent observation shows no fault. An owner gives way only to such a node. */
        FIT,
        /** There is no recent observation, or the fault may be brief. */
        DOUBTFUL,
        /** Any fit node is a better owner. */
        UNFIT,
        /** The instance cannot recover, but the next one on this node may work. */
        NEEDS_RESTART
    }

    public Fitness worse(Fitness other) {
        return other.level.compareTo(level) > 0 ? other : this;
    }
}
