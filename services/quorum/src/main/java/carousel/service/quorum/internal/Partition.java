package carousel.service.quorum.internal;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the members of the current and previous rings, and the lowest and highest node of the last quorate partition.
 */
final class Partition {
    private static final int NONE = 0;

    private Set<Integer> members = Set.of();
    private Set<Integer> previous = Set.of();
    private int lowestOfQuorate = NONE;
    private int highestOfQuorate = NONE;

    /** Records a new ring, and returns the members of the previous ring that have left. */
    Set<Integer> formed(List<Integer> newMembers) {
        previous = members;
        members = new TreeSet<>(newMembers);
        Set<Integer> left = new TreeSet<>(previous);
        left.removeAll(members);
        return left;
    }

    Set<Integer> members() {
        return members;
    }

    boolean has(int nodeId) {
        return members.contains(nodeId);
    }

    boolean wasMember(int nodeId) {
        return previous.contains(nodeId);
    }

    /** Returns how many fewer members this ring has than the previous one; negative if it has grown. */
    int shrunkBy() {
        return previous.size() - members.size();
    }

    /**
     * Records the lowest and highest member id while quorate. The tie breaker uses them in a later even split.
     *
     * @param counted the members, sorted by node id
     */
    void quorate(List<Voter> counted) {
        lowestOfQuorate = counted.isEmpty() ? NONE : counted.get(0).nodeId;
        highestOfQuorate = counted.isEmpty() ? NONE : counted.get(counted.size() - 1).nodeId;
    }

    /** Returns the lowest node id of the last quorate partition, or 0 if this node has never been quorate. */
    int lowestOfQuorate() {
        return lowestOfQuorate;
    }

    /** Returns the highest node id of the last quorate partition, or 0 if this node has never been quorate. */
    int highestOfQuorate() {
        return highestOfQuorate;
    }
}
