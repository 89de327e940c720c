package carousel.api.internal;

import java.util.Set;

/**
 * The voters of a group of locks and maps, whose majority is independent of the ring's quorum. Immutable.
 *
 * @param reachable the node ids of the voters that count toward the majority now
 */
public record VoterGroup(String name, int voterCount, Set<Integer> reachable) {
    /** Returns whether a majority of the voters remains without these nodes. */
    public boolean keepsMajorityWithout(Set<Integer> nodeIds) {
        return reachable.stream().filter(voter -> !nodeIds.contains(voter)).count() > voterCount / 2;
    }
}
