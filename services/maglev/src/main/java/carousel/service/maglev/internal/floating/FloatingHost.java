package carousel.service.maglev.internal.floating;

import carousel.api.internal.NodeNames;
import carousel.service.maglev.internal.common.agreement.LinkReport;
import carousel.service.maglev.internal.common.agreement.OwnerCandidacy.Presence;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The part of a node that serves the floating addresses that the node has won. */
public interface FloatingHost {
    /**
     * The result of the election for this node.
     *
     * @param owned the names of the sets that this node must serve, once no other host answers for their addresses
     * @param foreignClaims rises after an exchange with a new member, which may have been an owner, and when a former
     *     owner's commands finish
     * @param isSettled whether this node knows the owners in its ring
     * @param standbyHops for owned addresses, another balancer that can take their packets if this node is killed
     * @param uncontested the names of the owned sets that no other member could take over
     */
    record Assignment(
            Set<String> owned,
            long foreignClaims,
            boolean isSettled,
            Map<InetAddress, InetAddress> standbyHops,
            Peers peers,
            LinkState links,
            Set<String> uncontested) {
        public static final Assignment NONE =
                new Assignment(Set.of(), 0, false, Map.of(), Peers.NONE, new LinkState(Map.of(), Map.of()), Set.of());

        /** Returns the assignment without the owned sets whose names {@code isKept} rejects. */
        Assignment only(Predicate<String> isKept) {
            Set<String> kept = owned.stream().filter(isKept).collect(Collectors.toUnmodifiableSet());
            return new Assignment(kept, foreignClaims, isSettled, standbyHops, peers, links, uncontested);
        }
    }

    /**
     * What this node knows about the others.
     *
     * @param memberIds the present members, including this node
     * @param nodeIdsByMac the present and former members
     * @param ownerMacs by name, the MAC addresses of the member that is elected and of the {@link Incumbents}
     * @param handedOver the names of the sets that have such an incumbent, so that a takeover needs no probes
     */
    record Peers(
            boolean hasQuorum,
            Set<Integer> memberIds,
            Map<Long, Integer> nodeIdsByMac,
            Map<String, Set<Long>> ownerMacs,
            Set<String> handedOver) {
        static final Peers NONE = new Peers(false, Set.of(), Map.of(), Map.of(), Set.of());

        /** Returns whether nodes may be running outside this ring. */
        boolean mayBePartitioned() {
            return !hasQuorum || memberIds.size() == 1 || !memberIds.containsAll(nodeIdsByMac.values());
        }
    }

    /**
     * What the members know about the networks of the floating addresses.
     *
     * @param reports the other members' reports, by node id
     * @param cutOff the addresses whose network this node does not reach, each with a node that does
     */
    record LinkState(Map<Integer, LinkReport> reports, Map<InetAddress, Integer> cutOff) {}

    /** Why a node does not bid, whether or not it could serve the addresses. */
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
     * @param isIdle whether the node does not serve the set, which an elected node does only after its probes
     * @param outlook with {@link Abstention#SINGLETON}, whether the node could serve every address if the singleton ran
     *     here. It is a prediction, and never affects a bid
     */
    record Fitness(
            int usable,
            int total,
            boolean isPending,
            int priorityChange,
            Abstention abstention,
            boolean isIdle,
            Level outlook) {
        public Fitness(int usable, int total, boolean isPending) {
            this(usable, total, isPending, 0, Abstention.NONE, false, Level.READY);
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
     * Replaces the assignment, without blocking. An owner must repeat the call every second, because the host
     * releases the addresses that another node can take if the event loop hangs.
     */
    void assign(Assignment assignment);

    /** Returns how many passes and steps of a {@link Rest} have ended, without blocking. It rises at least every 2 s. */
    long passCount();

    /** Returns the names for messages, without blocking. */
    NodeNames nodeNames();
}
