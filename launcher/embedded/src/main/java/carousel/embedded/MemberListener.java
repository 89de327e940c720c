package carousel.embedded;

import java.util.SortedMap;

/** Receives the live members of a cluster; see {@link ClusterNode#onMembersChange}. Calls never run concurrently. */
@FunctionalInterface
public interface MemberListener {
    /**
     * Handles a new list.
     *
     * @param members the {@linkplain ClusterNode#name name} of each live member, by node id. It includes this node, and
     *     is empty while this node is not available
     */
    void membersChanged(SortedMap<Integer, String> members);
}
