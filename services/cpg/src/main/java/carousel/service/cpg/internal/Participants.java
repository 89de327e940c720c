package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.InternalGroup;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Decides which members of an {@link InternalGroup} are the nodes' own services. On the loop only.
 *
 * <p>A client chooses its process id, its group name and its payload, so none of these proves anything by itself. The
 * decision therefore starts from the two messages of a synchronisation that no client can influence, the service list
 * and the down list. All nodes receive both before the ring is activated, and so come to the same result.
 *
 * <ul>
 *   <li>A node that sets the flag in its down list reserves a range of process ids for its services.
 *   <li>A Carousel node without the flag is of an older release. Its services look like its clients, so all count.
 *   <li>A Corosync daemon has no such services, and a satellite is not in the ring. None of their members count.
 * </ul>
 */
final class Participants {
    /** Process ids from this one up are reserved for the nodes' own services. Real process ids are below 2^22. */
    static final int FIRST_SERVICE_PROCESS_ID = 1 << 30;

    /** Identifies a Carousel node: Corosync omits cfg from its service list, as cfg does not synchronise (rule S-2). */
    private static final int CFG_SERVICE_ID = 1;

    private static final int HIGHEST_COROSYNC_SERVICE_ID = 7;

    private final Set<Integer> reservingNodes = new HashSet<>();
    private final Set<Integer> oldNodes = new HashSet<>();

    static boolean isServiceProcessId(int processId) {
        return processId >= FIRST_SERVICE_PROCESS_ID;
    }

    /**
     * Determines which nodes of a new ring run Carousel, and which of those reserve process ids.
     *
     * @param flagged the nodes whose down list declared reserved process ids
     * @param servicesOf returns the service ids that a node listed
     */
    void ringActivated(Collection<Integer> ring, Set<Integer> flagged, IntFunction<Set<Integer>> servicesOf) {
        reservingNodes.clear();
        oldNodes.clear();
        for (int node : ring) {
            if (flagged.contains(node)) {
                reservingNodes.add(node);
            } else if (isCarousel(servicesOf.apply(node))) {
                oldNodes.add(node);
            }
        }
    }

    private static boolean isCarousel(Set<Integer> services) {
        return services.stream().anyMatch(id -> id == CFG_SERVICE_ID || id > HIGHEST_COROSYNC_SERVICE_ID);
    }

    boolean includes(GroupMember member) {
        return isOnOldNode(member)
                || (reservingNodes.contains(member.nodeId()) && isServiceProcessId(member.processId()));
    }

    boolean isOnOldNode(GroupMember member) {
        return oldNodes.contains(member.nodeId());
    }
}
