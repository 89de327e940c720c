package carousel.service.maglev.internal.common.agreement;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a node can reach on the interfaces of the floating addresses. It is no input to the election.
 * Each node compares the reports, and withdraws only its own bid.
 *
 * @param lastResort the addresses that the node should own only if no other node can, for example because its
 *     firewall seems to drop their packets, or because it cannot run their check
 */
public record LinkReport(List<Link> links, Set<InetAddress> lastResort) implements BalancerMessages.ElectionMessage {
    public static final LinkReport NONE = new LinkReport(List.of(), Set.of());

    /** The best kind of host that responds to a node's probes, from worst to best. */
    public enum Reach {
        NO_HOST,
        NEIGHBOUR,
        GATEWAY
    }

    /**
     * One IP version on one interface.
     *
     * @param floating the floating addresses there, by which other nodes find their interface to the same network
     * @param ownAddress the address at which other nodes can probe this one
     * @param gateways the gateways that the node probes while it misses another node
     * @param neighbours the other hosts that it probes while no gateway responds either
     * @param respondingNodeIds the nodes that respond to its probes
     * @param silentNodeIds the nodes that do not respond. A node is in neither set if it has just joined, or
     *     has missed only a few probes
     */
    public record Link(
            Set<InetAddress> floating,
            Optional<InetAddress> ownAddress,
            Set<InetAddress> gateways,
            Set<InetAddress> neighbours,
            Set<Integer> respondingNodeIds,
            Set<Integer> silentNodeIds,
            Reach reach) {}

    /** Returns the link that carries a floating address. */
    public Optional<Link> linkOf(InetAddress address) {
        return links.stream().filter(link -> link.floating().contains(address)).findFirst();
    }
}
