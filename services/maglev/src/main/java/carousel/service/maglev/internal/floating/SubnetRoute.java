package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.common.host.Routes.Reach;
import carousel.service.maglev.internal.floating.FloatingNetwork.Place;
import java.io.IOException;
import java.net.InetAddress;

/**
 * Detects that the host has lost its route to the subnet of a plain address. Some hosts reach their subnet through a
 * gateway, or not at all, on purpose. A missing route therefore counts only if there is evidence that it has existed.
 */
final class SubnetRoute {
    /** The index of the interface for which the host has had a direct route, or 0. */
    private int directLink;

    private boolean isLost;

    boolean isLost() {
        return isLost;
    }

    /** Queries the kernel while the interface has the address. */
    void checkAsOwner(FloatingNetwork network, InetAddress address, Place place) throws IOException {
        Reach ofHost = observe(network, place.ownAddress().orElse(address), place);
        Reach ofAddress = network.reachOfSubnet(address, place.index());
        isLost = isLoss(ofAddress, ofHost, network.addsSubnetRoute(address, place.index()), place);
    }

    /**
     * Queries the kernel with the host's own address as the source. A routing rule may select the floating address, so
     * the result can only end a report, or be evidence for a later one.
     */
    void checkAsSpare(FloatingNetwork network, Place place) throws IOException {
        InetAddress own = place.ownAddress().orElse(null);
        if (own == null) {
            isLost = false;
        } else if (isLost || directLink != place.index()) {
            Reach reach = observe(network, own, place);
            isLost &= isLoss(reach, reach, network.addsSubnetRoute(own, place.index()), place);
        }
    }

    private Reach observe(FloatingNetwork network, InetAddress source, Place place) throws IOException {
        Reach reach = network.reachOfSubnet(source, place.index());
        if (reach == Reach.DIRECT) {
            directLink = place.index();
        }
        return reach;
    }

    private boolean isLoss(Reach ofAddress, Reach ofHost, boolean wasAddedByKernel, Place place) {
        boolean hasVanished = directLink == place.index() && (ofHost == Reach.INDIRECT || ofHost == Reach.NONE);
        return switch (ofAddress) {
            case DIRECT, UNKNOWN -> false;
            case INDIRECT -> hasVanished;
            case NONE -> hasVanished || wasAddedByKernel;
        };
    }
}
