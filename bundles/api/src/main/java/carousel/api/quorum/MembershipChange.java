package carousel.api.quorum;

import carousel.api.totem.RingId;
import java.util.List;

/**
 * A change in the ring's membership. It is reported before quorum has been decided for the new ring.
 *
 * @param ring the new ring
 * @param members the node ids of all members, in ascending order
 * @param joined the members that were not in this node's previous ring
 * @param left the members of the previous ring that are gone, or that left and rejoined
 */
public record MembershipChange(RingId ring, List<Integer> members, List<Integer> joined, List<Integer> left) {}
