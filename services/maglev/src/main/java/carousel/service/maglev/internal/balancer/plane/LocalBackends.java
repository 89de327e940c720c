package carousel.service.maglev.internal.balancer.plane;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.common.host.HostNetwork;
import carousel.service.maglev.internal.common.host.HostNetwork.Address;
import carousel.service.maglev.internal.common.host.HostNetwork.Link;
import carousel.service.maglev.internal.common.host.Netlink;
import carousel.service.maglev.internal.common.host.Netlink.Kind;
import carousel.service.maglev.internal.common.host.NetlinkMessage;
import carousel.service.maglev.internal.common.host.Routes;
import carousel.service.maglev.internal.common.host.Routes.Route;
import carousel.service.maglev.internal.common.host.Sysctl;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Holds the virtual addresses that have a backend on this host. Such an address is on {@code lo}, so that the backend
 * can reply from it, and {@link DivertRules} still send the clients' packets to the TUN device.
 *
 * <p>Everything but the route to the device outlives the node. The host then serves the marked packets from other
 * balancers, and a blackhole route drops the clients' packets. Without that route, the host would reset the connections
 * of all other backends until the address has moved to another balancer.
 */
public final class LocalBackends {
    private static final int FIRST_TABLE = 0x4d00_0000;
    private static final int SCOPE_HOST = 254;
    private static final int NO_PREFIX_ROUTE = 0x200;
    private static final int FOREVER = -1;

    /** The value of arp_ignore that suppresses replies only for addresses of scope host. */
    private static final int IGNORE_HOST_SCOPE = 3;

    /** The value of arp_announce that keeps the virtual address out of ARP requests, from which neighbours learn. */
    private static final int ANNOUNCE_OWN_ADDRESS = 2;

    private final Netlink netlink;
    private final HostNetwork host;
    private final String device;
    private final Consumer<String> changes;

    /** The number of the routing table. It is also the metric of the addresses, which shows that they are the plane's. */
    private final int table;

    LocalBackends(Netlink netlink, HostNetwork host, String device, Consumer<String> changes) {
        this.netlink = netlink;
        this.host = host;
        this.device = device;
        this.changes = changes;
        table = table(device);
    }

    /** Returns the number of the routing table that belongs to a TUN device. */
    public static int table(String device) {
        return FIRST_TABLE | (device.hashCode() & 0xffff);
    }

    /** Returns whether this class has added an address. */
    boolean isOwn(Address address) {
        return address.link() == HostNetwork.LOOPBACK && address.metric() == table;
    }

    /** Removes all addresses, routes and rules. The kernel settings stay. */
    void release() throws IOException {
        hold(Set.of(), List.of(), 0);
    }

    /**
     * Holds exactly these addresses. An address is on the host only while its routes and rules exist.
     *
     * @param shared the balanced ports of the addresses whose other ports belong to the host. They get routes and rules
     *     also if they are not held, because the host may have them on an interface
     */
    void hold(Set<InetAddress> addresses, List<VirtualAddress> shared, int deviceIndex) throws IOException {
        Set<InetAddress> diverted = new HashSet<>(addresses);
        shared.forEach(service -> diverted.add(service.address()));
        for (Address address : host.addresses()) {
            if (isOwn(address) && !addresses.contains(address.address())) {
                netlink.delete(message(address.address()));
            }
        }
        List<String> links = host.links().stream()
                .filter(link -> link.isEthernet() && !link.isPort())
                .map(Link::name)
                .sorted()
                .toList();
        if (!diverted.isEmpty()) {
            // The kernel does not forward a packet that it has already assigned to a local socket.
            new Sysctl("ipv4/ip_early_demux").ensure(0, changes);
        }
        if (addresses.stream().anyMatch(Inet4Address.class::isInstance)) {
            hideFromArp(links);
        }
        setRoutes(diverted, deviceIndex);
        List<String> inputs = new ArrayList<>(links);
        inputs.add(device); // for the probes of the firewall
        for (int family : new int[] {Netlink.AF_INET, Netlink.AF_INET6}) {
            boolean isUsed = diverted.stream().anyMatch(address -> Netlink.family(address) == family);
            if (new DivertRules(netlink, table).ensure(family, isUsed ? inputs : List.of(), shared)) {
                changes.accept("the IPv" + (family == Netlink.AF_INET ? 4 : 6) + " routing rules");
            }
        }
        for (InetAddress address : addresses) {
            // The address on an interface is that of an owner, and leaves with the ownership.
            if (host.find(address).stream().noneMatch(own -> own.link() == HostNetwork.LOOPBACK)) {
                netlink.replace(message(address));
                changes.accept("the address " + AddressText.of(address) + " on lo");
            }
        }
    }

    private void hideFromArp(List<String> links) throws IOException {
        // For both settings, the kernel uses the higher of the interface's value and that of "all".
        Sysctl.v4("all", "arp_announce").ensure(ANNOUNCE_OWN_ADDRESS, changes);
        if (Sysctl.v4("all", "arp_ignore").read() != 0) {
            return;
        }
        for (String link : links) {
            Sysctl ignore = Sysctl.v4(link, "arp_ignore");
            if (ignore.read() == 0) {
                ignore.ensure(IGNORE_HOST_SCOPE, changes);
            }
        }
    }

    private void setRoutes(Set<InetAddress> addresses, int deviceIndex) throws IOException {
        Routes routes = new Routes(netlink);
        Set<Route> wanted = new LinkedHashSet<>();
        for (InetAddress address : addresses) {
            wanted.add(new Route(address, table, deviceIndex));
            wanted.add(new Route(address, table, Routes.BLACKHOLE));
        }
        Set<Route> current = new LinkedHashSet<>(routes.list(table, 0));
        for (Route route : current) {
            if (!wanted.contains(route)) {
                routes.delete(route);
            }
        }
        for (Route route : wanted) {
            if (!current.contains(route)) {
                routes.put(route);
                changes.accept("a route to " + AddressText.of(route.address()) + " in table " + table);
            }
        }
    }

    private NetlinkMessage message(InetAddress address) {
        NetlinkMessage message = new NetlinkMessage(Kind.ADDRESS, Netlink.family(address))
                .setByte(HostNetwork.ADDRESS_PREFIX, Routes.bits(address))
                .setInt(HostNetwork.ADDRESS_INDEX, HostNetwork.LOOPBACK)
                .with(HostNetwork.ADDRESS_LOCAL, address.getAddress())
                .with(HostNetwork.ADDRESS_METRIC, table);
        // The scope host, or a preferred lifetime of 0, keeps the host's own connections from using the address.
        return address instanceof Inet4Address
                ? message.setByte(HostNetwork.ADDRESS_SCOPE, SCOPE_HOST)
                : message.with(HostNetwork.ADDRESS_FLAGS, HostNetwork.NO_DAD | NO_PREFIX_ROUTE)
                        .with(HostNetwork.ADDRESS_LIFETIMES, 0, FOREVER, 0, 0);
    }
}
