package carousel.service.maglev.internal.floating;

import carousel.api.node.NodeNames;
import carousel.service.maglev.internal.agreement.LinkReport;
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
     * @param isSettled whether this node has quorum and knows the owners
     * @param standbyHops for owned addresses, another balancer that can take their packets if this node is killed
     * @param ownerMacs by name, the MAC addresses of present and former owners, whose responses are expected while the
     *     addresses move
     * @param nodeIdsByMac the present and former members
     * @param uncontested the names of the owned sets that no other member could take over
     */
    record Assignment(
            Set<String> owned,
            long exchanges,
            boolean isSettled,
            Map<InetAddress, InetAddress> standbyHops,
            Map<String, Set<Long>> ownerMacs,
            Map<Long, Integer> nodeIdsByMac,
            LinkState links,
            Set<String> uncontested) {
        public static final Assignment NONE =
                new Assignment(Set.of(), 0, false, Map.of(), Map.of(), Map.of(), new LinkState(Map.of(), Map.of()), Set.of());

        /** Returns what remains valid after a pause, during which the other nodes may have evicted this one. */
        Assignment onlyUncontested() {
            return new Assignment(uncontested, exchanges, false, standbyHops, ownerMacs, nodeIdsByMac, links, uncontested);
        }
    }

    /**
     * What the members know about the networks of the floating addresses.
     *
     * @param reports the other members' reports, by node id
     * @param cutOff the addresses whose network this node does not reach, each with a node that does
     */
    record LinkState(Map<Integer, LinkReport> reports, Map<InetAddress, Integer> cutOff) {}

    /** Why a node without a problem does not bid. */
    enum Abstention {
        NONE,
        /** The singleton application does not run on this node. */
        SINGLETON,
        /** An administrator has put the node in standby. */
        MAINTENANCE
    }

    /**
     * Whether this node can serve a set of addresses. The first three components are those of {@code OwnerCandidacy.Bid}.
     *
     * @param priorityChange the sum of the weights that the checks' results add to the priority
     */
    record Fitness(int usable, int total, boolean isPending, int priorityChange, Abstention abstention) {
        public Fitness(int usable, int total, boolean isPending) {
            this(usable, total, isPending, 0, Abstention.NONE);
        }
    }

    /**
     * What the host reports to the election.
     *
     * @param fitness by name
     * @param obstacles for each address that this node knows it cannot serve, the reason
     */
    record Ability(
            Map<String, Fitness> fitness, Presence presence, LinkReport links, Map<InetAddress, String> obstacles) {
        static final Ability NONE = new Ability(Map.of(), Presence.NONE);

        public Ability(Map<String, Fitness> fitness, Presence presence) {
            this(fitness, presence, LinkReport.NONE, Map.of());
        }
    }

    /**
     * Replaces the assignment, without blocking. The caller must repeat the call every second, because the host
     * releases the addresses that another node can take if the event loop hangs.
     */
    void assign(Assignment assignment);

    /** Returns the names for messages, without blocking. */
    default NodeNames nodeNames() {
        return NodeNames.NONE;
    }
}
