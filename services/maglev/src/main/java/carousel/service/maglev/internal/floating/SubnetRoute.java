package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.common.host.Routes.Reach;
import carousel.service.maglev.internal.floating.FloatingNetwork.Place;
import java.io.IOException;
import java.net.InetAddress;

/**
 * Detects that the host has lost its route to the subnet of an address. Some hosts reach their subnet through a
 * gateway, or not at all, on purpose. A missing route therefore counts only if there is evidence that it has existed.
 */
final class SubnetRoute {
    /** The index of the interface for which the host has had a direct route, or 0. */
    private int directLink;

    private boolean isLost;

    boolean isLost() {
        return isLost;
    }

    /** Queries the kernel while the interface has the address, which a routing rule may give routes of its own. */
    void checkLease(FloatingNetwork network, InetAddress address, Place place) throws IOException {
        boolean hasVanished =
                hasVanished(network.reachOfSubnet(place.ownAddress().orElse(address), place.index()), place);
        isLost = switch (network.reachOfSubnet(address, place.index())) {
            case DIRECT, UNKNOWN -> false;
            case OTHER -> hasVanished;
            case NONE -> hasVanished || network.addsSubnetRoute(address, place.index());
        };
    }

    /** Queries the kernel with the host's own address as the source. */
    void checkHost(FloatingNetwork network, InetAddress address, Place place) throws IOException {
        InetAddress own = place.ownAddress().orElse(null);
        if (own == null) {
            // The route belonged to the lease, and the next lease adds it again.
            directLink = 0;
            isLost = false;
            return;
        }
        Reach reach = network.reachOfSubnet(own, place.index());
        boolean isMissing = reach == Reach.NONE
                && (isLost || (network.addsSubnetRoute(own, place.index()) && !network.mayHaveOwnRoutes(address)));
        isLost = hasVanished(reach, place) || isMissing;
    }

    /** Records the reach of the host's own packets, and returns whether it was direct only earlier. */
    private boolean hasVanished(Reach reach, Place place) {
        if (reach == Reach.DIRECT) {
            directLink = place.index();
        }
        return directLink == place.index() && (reach == Reach.OTHER || reach == Reach.NONE);
    }
}
