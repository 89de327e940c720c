package carousel.api.internal.totem;

import carousel.api.totem.RingId;
import java.util.List;

/**
 * A change in the ring's membership (totem-protocol 10). Each change is reported in two steps. The transitional
 * configuration contains the members that move together from the old ring to the new one. The regular configuration
 * follows and contains all members of the new ring.
 *
 * @param kind whether the configuration is transitional or regular
 * @param ring the new ring, for both kinds
 * @param members the node ids, in ascending order
 * @param left the members of the old ring that do not move to the new one; empty in a regular configuration
 * @param joined the members that were not in the old ring; empty in a transitional configuration
 */
public record ConfigurationChange(
        Kind kind, RingId ring, List<Integer> members, List<Integer> left, List<Integer> joined) {
    /** The two kinds of configuration. */
    public enum Kind {
        /** The members that move together from the old ring to the new one. */
        TRANSITIONAL,
        /** All members of the new ring. */
        REGULAR
    }
}
