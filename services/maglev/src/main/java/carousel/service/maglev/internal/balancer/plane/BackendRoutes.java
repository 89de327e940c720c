package carousel.service.maglev.internal.balancer.plane;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Pool;
import carousel.service.maglev.internal.balancer.packet.selection.BackendPath;
import carousel.service.maglev.internal.common.host.HostNetwork;
import carousel.service.maglev.internal.common.host.HostNetwork.Link;
import carousel.service.maglev.internal.common.host.Netlink;
import carousel.service.maglev.internal.common.host.Netlink.Kind;
import carousel.service.maglev.internal.common.host.NetlinkMessage;
import carousel.service.maglev.internal.common.host.Routes;
import carousel.service.maglev.internal.common.host.Routes.Hop;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A snapshot of how the kernel reaches each backend. */
final class BackendRoutes {
    // struct ndmsg and its attributes
    private static final int INDEX = 4;
    private static final int STATE = 8;
    private static final int FLAGS = 10;
    private static final int DESTINATION = 1;
    private static final int USE = 1;

    /** The states INCOMPLETE, REACHABLE, DELAY, PROBE, NOARP and PERMANENT, in which an entry needs no attention. */
    private static final int CURRENT_STATES = 0x01 | 0x02 | 0x08 | 0x10 | 0x40 | 0x80;

    private final Netlink netlink;
    private final Map<InetAddress, BackendPath> paths = new HashMap<>();

    /** The next hops whose interface has a carrier, by backend address. */
    private final Map<InetAddress, List<Hop>> hops = new HashMap<>();

    /** The Ethernet neighbours that receive packets, each as the gateway of a hop. */
    private final Set<Hop> neighbours = new HashSet<>();

    BackendRoutes(Netlink netlink, HostNetwork host, ForwardingState state) throws IOException {
        this.netlink = netlink;
        Map<Integer, Link> links = host.links().stream()
                .filter(Link::hasCarrier)
                .collect(Collectors.toMap(Link::index, link -> link, (one, other) -> one));
        Set<InetAddress> own =
                host.addresses().stream().map(HostNetwork.Address::address).collect(Collectors.toSet());
        state.addresses().forEach(address -> own.remove(address.address()));
        for (Pool pool : state.pools().values()) {
            for (Backend backend : pool.backends()) {
                InetAddress address = backend.address();
                if (own.contains(address)) {
                    paths.put(address, BackendPath.LOCAL);
                } else if (!pool.isTranslated() && Service.getsPackets(backend) && !hops.containsKey(address)) {
                    lookUp(address, links);
                }
            }
        }
    }

    private void lookUp(InetAddress backend, Map<Integer, Link> links) throws IOException {
        Routes.Lookup route = new Routes(netlink).lookup(backend);
        int mtuBytes = route.mtuBytes() == 0 ? Integer.MAX_VALUE : route.mtuBytes();
        for (Hop hop : route.hops()) {
            Link link = links.get(hop.link());
            if (link != null) {
                mtuBytes = Math.min(mtuBytes, link.mtuBytes());
                if (link.isEthernet()) {
                    neighbours.add(hop.gateway() == null ? new Hop(hop.link(), backend) : hop);
                }
            }
        }
        hops.put(
                backend,
                route.hops().stream()
                        .filter(hop -> links.containsKey(hop.link()))
                        .toList());
        paths.put(backend, new BackendPath(false, mtuBytes));
    }

    Map<InetAddress, BackendPath> paths() {
        return Map.copyOf(paths);
    }

    boolean isLocal(Backend backend) {
        return paths.getOrDefault(backend.address(), BackendPath.UNKNOWN).isLocal();
    }

    /** Returns the usable next hops of a backend on another host that gets packets. */
    List<Hop> hops(Backend backend) {
        return hops.getOrDefault(backend.address(), List.of());
    }

    /**
     * Makes the kernel resolve or confirm the MAC address of each next hop. It does that only for entries that its own
     * packets use, and an XDP program would otherwise use an outdated address indefinitely.
     */
    void refreshNeighbours() throws IOException {
        Set<Hop> outdated = new HashSet<>(neighbours);
        for (NetlinkMessage entry : netlink.dump(new NetlinkMessage(Kind.NEIGHBOUR, 0))) {
            if ((entry.shortAt(STATE) & CURRENT_STATES) != 0) {
                outdated.remove(new Hop(entry.intAt(INDEX), NetlinkMessage.address(entry.attribute(DESTINATION))));
            }
        }
        for (Hop hop : outdated) {
            InetAddress address = hop.gateway();
            if (address != null) {
                use(hop.link(), address);
            }
        }
    }

    private void use(int link, InetAddress address) throws IOException {
        try {
            netlink.add(new NetlinkMessage(Kind.NEIGHBOUR, Netlink.family(address))
                    .setInt(INDEX, link)
                    .setByte(FLAGS, USE)
                    .with(DESTINATION, address.getAddress()));
        } catch (Netlink.RejectedException e) {
            // The interface has just gone, or the neighbour table is full. The next reconciliation tries again.
        }
    }
}
