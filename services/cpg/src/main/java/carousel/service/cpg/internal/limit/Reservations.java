package carousel.service.cpg.internal.limit;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import java.util.HashMap;
import java.util.Map;

/** The places that are kept for joins in flight. Each ring node has at most one. */
public final class Reservations {
    private record Place(GroupName group, GroupMember member) {}

    private final Map<Integer, Place> byNode = new HashMap<>();

    /**
     * Keeps a place for a member if the group has one, and ends the node's previous reservation.
     *
     * @param freePlaces the places that no member has, including the reserved ones
     */
    public boolean tryReserve(int nodeId, GroupName group, GroupMember member, int freePlaces) {
        byNode.remove(nodeId);
        long reserved = byNode.values().stream()
                .filter(place -> place.group().equals(group))
                .count();
        if (reserved >= freePlaces) {
            return false;
        }
        byNode.put(nodeId, new Place(group, member));
        return true;
    }

    /** Ends the reservation of a member whose join has been delivered. */
    public void release(GroupName group, GroupMember member) {
        byNode.values().remove(new Place(group, member));
    }

    public void clear() {
        byNode.clear();
    }
}
