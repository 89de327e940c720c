package carousel.service.maglev.internal.common.agreement;

import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * A node's input to the {@code OwnerElection}. The node sends it after each membership change, and whenever it changes.
 *
 * @param view a hash of the group's members at the time of sending
 * @param endsExchange makes all members stop waiting for the missing candidacies
 * @param bids by the name of the section in {@code maglev.floating}
 * @param presence how the node appears on the networks of the floating addresses
 */
public record OwnerCandidacy(int view, boolean endsExchange, SortedMap<String, Bid> bids, Presence presence)
        implements BalancerMessages.ElectionMessage {

    /**
     * A node's bid for one set of floating addresses.
     *
     * @param usable how many of the addresses the node can serve; with 0, it cannot be the owner
     * @param total how many addresses the set has in the node's configuration
     * @param isPending whether {@code usable} may rise soon, because the node's first checks are running
     * @param mayPreempt whether preemption is on, and the node has been able to serve for the configured delay
     * @param tenure what the node knows about the present owner
     */
    public record Bid(int priority, int usable, int total, boolean isPending, boolean mayPreempt, Tenure tenure) {
        public boolean isEligible() {
            return priority > 0 && usable > 0;
        }
    }

    /** Who owns a set of addresses, as seen by the sender. */
    public enum Tenure {
        VACANT,
        OTHER_NODE,
        THIS_NODE
    }

    /**
     * A node's identity on the network.
     *
     * @param macAddresses those of its interfaces that have an IP address
     * @param nextHops for each balanced floating address that the node can serve, its own address in that subnet
     */
    public record Presence(Set<Long> macAddresses, Map<InetAddress, InetAddress> nextHops) {
        public static final Presence NONE = new Presence(Set.of(), Map.of());
    }
}
