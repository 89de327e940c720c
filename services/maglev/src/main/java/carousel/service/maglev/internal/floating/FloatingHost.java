package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.agreement.OwnerCandidacy.Presence;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;

/** The part of a node that serves the floating addresses that the node has won. */
@FunctionalInterface
public interface FloatingHost {
    /**
     * The result of the election for this node.
     *
     * @param owned the names of the sets that this node must serve
     * @param exchanges the number of completed exchanges. A former partition may have had another owner, so the node
     *     announces its addresses again when this changes
     * @param standbyHops for owned addresses, another balancer that can take their packets if this node is killed
     * @param ownerMacs by name, the MAC addresses of present and former owners, whose responses are not conflicts
     */
    record Assignment(
            Set<String> owned,
            long exchanges,
            Map<InetAddress, InetAddress> standbyHops,
            Map<String, Set<Long>> ownerMacs) {
        public static final Assignment NONE = new Assignment(Set.of(), 0, Map.of(), Map.of());
    }

    /**
     * Whether this node can serve a set of addresses. The first three components are those of {@code OwnerCandidacy.Bid}.
     *
     * @param awaitsSingleton whether the only obstacle is that this node does not run the singleton application
     */
    record Fitness(int usable, int total, boolean isPending, boolean awaitsSingleton) {
        public Fitness(int usable, int total, boolean isPending) {
            this(usable, total, isPending, false);
        }
    }

    /** What the host reports to the election. {@code fitness} is by name. */
    record Ability(Map<String, Fitness> fitness, Presence presence) {
        static final Ability NONE = new Ability(Map.of(), Presence.NONE);
    }

    /**
     * Replaces the assignment, without blocking. The caller must repeat the call every second, because the host
     * releases its addresses if the event loop hangs.
     */
    void assign(Assignment assignment);
}
