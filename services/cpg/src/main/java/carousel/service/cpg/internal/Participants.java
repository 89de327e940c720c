package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.InternalGroup;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Decides which members of an {@link InternalGroup} are the nodes' own services rather than clients. Use it on the
 * event loop only.
 *
 * <p>A client chooses its process id, its group name and its payload, so none of these proves anything by itself. The
 * decision therefore relies on two synchronisation messages that no client can influence: each node's list of services,
 * and its cpg down list (the nodes that it saw leave). All nodes receive both before the ring is activated, and so come
 * to the same result.
 *
 * <ul>
 * <li>A node can declare, by a flag in its down list, that it reserves a range of process ids for its services. Only
 *     its members with such an id are services.
 * <li>A Carousel node without that flag runs an older release. Its services cannot be told from its clients, so all its
 *     members are treated as services.
 * <li>Members on a Corosync daemon or on a satellite are never treated as services.
 * </ul>
 */
final class Participants {
    /** Process ids from this one up are reserved for the nodes' own services. Real process ids are below 2^22. */
    static final int FIRST_SERVICE_PROCESS_ID = 1 << 30;

    /**
     * Older Carousel nodes list the cfg service in a synchronisation, and Corosync never does (protocol rule S-2).
     */
    private static final int CFG_SERVICE_ID = 1;

    private static final int HIGHEST_COROSYNC_SERVICE_ID = 7;

    private final Set<Integer> reservingNodes = new HashSet<>();
    private final Set<Integer> oldNodes = new HashSet<>();

    static boolean isServiceProcessId(int processId) {
        return processId >= FIRST_SERVICE_PROCESS_ID;
    }

    /**
     * Determines which nodes of a new ring run Carousel, and which of those reserve process ids for their own services.
     *
     * @param flagged the nodes that declared during the cpg synchronisation that they reserve process ids
     * @param servicesOf returns the ids of the services that a node listed in the synchronisation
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
