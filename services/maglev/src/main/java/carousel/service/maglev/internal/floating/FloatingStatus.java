package carousel.service.maglev.internal.floating;

import carousel.api.internal.ServiceOffer;
import carousel.api.internal.maglev.BalancerStatus.Role;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The state of one set of floating addresses, as this node sees it.
 *
 * @param owner the owner's node id
 * @param ownerName the owner's name; empty if there is no owner
 * @param priority this node's priority, including the weights of its checks
 * @param obstacles for each address that this node knows it cannot serve, the reason
 * @param application the application that the addresses follow; empty for none
 * @param offer whether this node serves all addresses, or could take them over; empty if its priority is 0
 */
public record FloatingStatus(
        String name,
        List<InetAddress> addresses,
        OptionalInt owner,
        String ownerName,
        int priority,
        Role role,
        Map<InetAddress, String> obstacles,
        String application,
        Optional<ServiceOffer> offer) {
    /** Returns the status on a node that has the priority 0 and does not know the owner. */
    public static FloatingStatus excluded(FloatingSettings floating) {
        return new FloatingStatus(
                floating.name(),
                floating.ipAddresses(),
                OptionalInt.empty(),
                "",
                0,
                Role.EXCLUDED,
                Map.of(),
                floating.application(),
                Optional.empty());
    }
}
