package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.totem.RingId;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides which members of an {@link InternalGroup} are the nodes' own services rather than clients. Use it on the
 * event loop only, unless a method states otherwise.
 *
 * <p>A client chooses its process id, its group name and its payload, so none of these proves anything by itself. The
 * decision therefore relies on a synchronisation message that no client can influence: each node's cpg down list (the
 * nodes that it saw leave). A Carousel node declares, by a flag in that list, that it reserves a range of process ids
 * for its services. All nodes receive the lists before the ring is activated, and so come to the same result. Members
 * on a Corosync daemon or on a satellite are never services.
 *
 * <p>The list also declares whether the node may have the state of a supervisor. A supervisor cannot report that itself,
 * because it matters when its bundle is stopped or absent.
 */
final class Participants {
    /** Process ids from this one up are reserved for the nodes' own services. Real process ids are below 2^22. */
    static final int FIRST_SERVICE_PROCESS_ID = 1 << 30;

    private final Set<Integer> reservingNodes = new HashSet<>();

    private record StatelessNodes(RingId ring, Set<Integer> nodeIds) {}

    private volatile StatelessNodes stateless = new StatelessNodes(RingId.NONE, Set.of());

    static boolean isServiceProcessId(int processId) {
        return processId >= FIRST_SERVICE_PROCESS_ID;
    }

    /**
     * Records which nodes of a new ring reserve process ids for their own services.
     *
     * @param flagged the nodes that declared that during the cpg synchronisation
     */
    void ringActivated(Collection<Integer> ring, Set<Integer> flagged) {
        reservingNodes.clear();
        reservingNodes.addAll(flagged);
        reservingNodes.retainAll(ring);
    }

    boolean includes(GroupMember member) {
        return reservingNodes.contains(member.nodeId()) && isServiceProcessId(member.processId());
    }

    /** Records the nodes of a new ring that have no state of a supervisor. */
    void setNodesWithoutSupervisorState(RingId ring, Set<Integer> nodeIds) {
        stateless = new StatelessNodes(ring, Set.copyOf(nodeIds));
    }

    /** Records that a node's supervisor is in its group, where it can receive state at any time. */
    void supervisorSeen(int nodeId) {
        Set<Integer> remaining = new HashSet<>(stateless.nodeIds());
        if (remaining.remove(nodeId)) {
            setNodesWithoutSupervisorState(stateless.ring(), remaining);
        }
    }

    /** Implements {@link carousel.api.cpg.Cpg#nodesWithoutSupervisorState}. Thread-safe. */
    Set<Integer> nodesWithoutSupervisorState(RingId ring) {
        StatelessNodes known = stateless;
        return known.ring().equals(ring) ? known.nodeIds() : Set.of();
    }
}
