package carousel.service.maglev.internal.floating;

import carousel.api.internal.config.AddressText;
import carousel.service.maglev.internal.balancer.plane.LocalBackends;
import carousel.service.maglev.internal.balancer.plane.TunPlane;
import carousel.service.maglev.internal.common.config.LinkLocalIds;
import carousel.service.maglev.internal.common.host.HostNetwork;
import carousel.service.maglev.internal.common.host.HostNetwork.Address;
import carousel.service.maglev.internal.common.host.HostNetwork.Link;
import carousel.service.maglev.internal.common.host.LibC;
import carousel.service.maglev.internal.common.host.Netlink;
import carousel.service.maglev.internal.common.host.Netlink.Kind;
import carousel.service.maglev.internal.common.host.NetlinkEvents;
import carousel.service.maglev.internal.common.host.NetlinkMessage;
import carousel.service.maglev.internal.common.host.Routes;
import carousel.service.maglev.internal.common.host.Routes.Reach;
import carousel.service.maglev.internal.common.ip.NumericAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the host's network, with the changes that floating addresses need. {@link #refresh} keeps the snapshot
 * until the kernel reports a change. Not thread-safe.
 */
public final class FloatingNetwork implements AutoCloseable {
    /** Marks the leased addresses. */
    static final int LEASE_METRIC = 0x4d01_0000;

    private static final int MAX_MAC_ADDRESSES = 64;

    /** After one change of a link, the kernel delays the report of a lost carrier for up to this long. */
    private static final long EVENT_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The attribute IFA_ADDRESS. Without it, the kernel ignores the prefix when it selects an address to delete. */
    private static final int ADDRESS_NETWORK = 1;

    // IFLA_AF_SPEC, IFLA_INET_CONF and IPV4_DEVCONF_PROMOTE_SECONDARIES
    private static final int LINK_FAMILIES = 26;
    private static final int INET_SETTINGS = 1;
    private static final int PROMOTE_SECONDARIES = 20;

    // struct ndmsg and its attributes
    private static final int NEIGHBOUR_INDEX = 4;
    private static final int NEIGHBOUR_STATE = 8;
    private static final int NEIGHBOUR_ADDRESS = 1;

    /** The states REACHABLE, STALE, DELAY and PROBE, which only a neighbour that has responded can have. */
    private static final int RESPONDED_STATES = 0x02 | 0x04 | 0x08 | 0x10;

    /** Reserved addresses, which normally only a default route covers. No packet is sent to them. */
    private static final InetAddress REMOTE_V4 = NumericAddress.parse("192.0.0.8");

    private static final InetAddress REMOTE_V6 = NumericAddress.parse("100::1");

    /**
     * The interface of a floating address.
     *
     * @param ownAddress the host's permanent address in the subnet of the floating address, if it has one
     */
    public record Place(int index, String name, long mac, Optional<InetAddress> ownAddress) {}

    /** An address that this node has put on the interface with the index {@code link}. */
    public record Lease(InetAddress address, int prefixLength, int link) {}

    private final Netlink netlink;

    /** Null if the kernel denies the subscription. Each refresh then reads the snapshot. */
    private final @Nullable NetlinkEvents events;

    /** The indexes of the interfaces that {@link #place} has selected from this snapshot. */
    private final Set<Integer> placedLinks = new HashSet<>();

    private HostNetwork host = new HostNetwork(List.of(), List.of());

    /** The addresses that are not leases. */
    private List<Address> hostAddresses = List.of();

    private Set<Lease> leases = Set.of();
    private Set<Long> macAddresses = Set.of();
    private long changedNanos;
    private boolean isQuiet;

    /** The TUN device whose routing table is known to have no standby routes, or an empty string. */
    private String deviceWithoutRoutes = "";

    FloatingNetwork(Netlink netlink, @Nullable NetlinkEvents events) {
        this.netlink = netlink;
        this.events = events;
    }

    /** Opens the sockets. The snapshot is empty until the first {@link #refresh}. */
    public static FloatingNetwork open() throws IOException {
        TunPlane.loadNativeCalls();
        Netlink netlink = Netlink.open(Netlink.Subsystem.ROUTING);
        try {
            return new FloatingNetwork(netlink, new NetlinkEvents(NetlinkEvents.LINKS_AND_ADDRESSES));
        } catch (IOException e) {
            return new FloatingNetwork(netlink, null); // NetworkEvents reports the problem
        }
    }

    /**
     * Reads the host's interfaces and addresses if they may have changed, and returns whether it has done so.
     */
    public boolean refresh(long nowNanos) throws IOException {
        boolean hasEvent = events == null || events.discard();
        if (!hasEvent && isQuiet && !hasLostCarrier()) {
            return false;
        }
        isQuiet = false; // in case the read fails
        HostNetwork next = HostNetwork.read(netlink);
        if (!next.equals(host)) {
            host = next;
            placedLinks.clear();
            changedNanos = nowNanos;
            hostAddresses = host.addresses().stream()
                    .filter(own -> own.metric() != LEASE_METRIC)
                    .toList();
            leases = host.addresses().stream()
                    .filter(own -> own.metric() == LEASE_METRIC)
                    .map(own -> new Lease(own.address(), own.prefixLength(), own.link()))
                    .collect(Collectors.toUnmodifiableSet());
            macAddresses = selectMacAddresses();
        }
        isQuiet = events != null && nowNanos - changedNanos >= EVENT_DELAY_NANOS;
        return true;
    }

    /** A change in another network namespace also delays the kernel's report, but causes no event in this one. */
    private boolean hasLostCarrier() throws IOException {
        for (int index : placedLinks) {
            if (!HostNetwork.hasCarrier(netlink, index)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether nothing has changed lately, so that the kernel will report the next change immediately. */
    public boolean isQuiet() {
        return isQuiet;
    }

    /**
     * Selects the interface for an address. On a named interface, the address may be outside all subnets.
     *
     * @param interfaces the first of these that exists is used; empty to select the interface by subnet
     * @param key the configuration key of {@code interfaces}, for error messages
     * @throws IOException with the cause and the remedy, if there is no working interface
     */
    public Place place(InetAddress address, List<String> interfaces, String key) throws IOException {
        Link link = interfaces.isEmpty() ? linkBySubnet(address, key) : linkByName(address, interfaces, key);
        if (!link.isEthernet() || link.isPort()) {
            throw new IOException("The interface " + link.name() + " cannot answer ARP or NDP. Set " + key
                    + " to an Ethernet interface that is not a port of a bridge or bond.");
        }
        if (!link.hasCarrier()) {
            throw new IOException("The interface " + link.name() + " is down. Bring it up, and check its cable.");
        }
        placedLinks.add(link.index());
        Optional<InetAddress> own = subnets(address)
                .filter(subnet -> subnet.link() == link.index())
                .map(Address::address)
                .findFirst();
        return new Place(link.index(), link.name(), link.mac(), own);
    }

    private Link linkByName(InetAddress address, List<String> names, String key) throws IOException {
        return names.stream()
                .map(host::link)
                .filter(Objects::nonNull)
                .min(Comparator.comparing(link -> subnets(address).noneMatch(subnet -> subnet.link() == link.index())))
                .orElseThrow(() -> new IOException("This host has no interface " + String.join(" or ", names)
                        + ". Correct " + key + ", which may list one name for each node."));
    }

    private Link linkBySubnet(InetAddress address, String key) throws IOException {
        return subnets(address)
                .sorted(Comparator.comparingInt(Address::prefixLength).reversed())
                .map(subnet -> host.link(subnet.link()))
                .filter(Objects::nonNull)
                .filter(Link::isEthernet)
                .min(Comparator.comparing(link -> !link.hasCarrier()))
                .orElseThrow(() -> new IOException("The address is outside every subnet of this host. Choose an unused"
                        + " address in one of them, or set " + key + " to the interface on which it arrives."));
    }

    private Stream<Address> subnets(InetAddress address) {
        return hostAddresses.stream().filter(own -> !own.address().equals(address) && own.isOnLink(address));
    }

    /**
     * Returns the name of an interface that has the address, other than by a lease of this node. For a link-local IPv6
     * address, only the interface of {@code place} counts.
     *
     * @param isBalanced whether to ignore {@code lo}, which has the address if this host is a backend
     */
    public Optional<String> otherHolder(InetAddress address, boolean isBalanced, Place place) {
        return hostAddresses.stream()
                .filter(own -> own.link() == place.index() || !LinkLocalIds.isPerInterface(address))
                .filter(own -> own.address().equals(address) && !(isBalanced && own.link() == HostNetwork.LOOPBACK))
                .map(own -> host.link(own.link()))
                .filter(Objects::nonNull)
                .map(Link::name)
                .findFirst();
    }

    /** Returns whether an interface has the address, other than by a lease of this node. */
    public boolean isPermanent(InetAddress address) {
        return hostAddresses.stream().anyMatch(own -> own.address().equals(address));
    }

    /** Returns the host's addresses on an interface that have the IP version of {@code like}. */
    private Stream<Address> addressesOn(int link, InetAddress like) {
        return hostAddresses.stream()
                .filter(own -> own.link() == link && Netlink.family(own.address()) == Netlink.family(like));
    }

    /** Returns the host's own address on an interface that suits a neighbour best. */
    public Optional<InetAddress> sourceFor(InetAddress neighbour, int link) {
        return addressesOn(link, neighbour)
                .min(Comparator.comparing(own -> !own.isOnLink(neighbour)))
                .map(Address::address);
    }

    /** Returns whether an address is in a subnet of an interface, which may be that of a floating address. */
    public boolean isOnLink(InetAddress address, int link) {
        return host.addresses().stream().anyMatch(own -> own.link() == link && own.isOnLink(address));
    }

    /** Returns the gateways of the default route on an interface that have the IP version of {@code like}. */
    public List<InetAddress> gateways(int link, InetAddress like) throws IOException {
        return new Routes(netlink)
                .lookup(like instanceof Inet4Address ? REMOTE_V4 : REMOTE_V6).hops().stream()
                        .filter(hop -> hop.link() == link)
                        .map(Routes.Hop::gateway)
                        .filter(Objects::nonNull)
                        .filter(gateway -> Netlink.family(gateway) == Netlink.family(like))
                        .toList();
    }

    /** Returns the hosts on an interface that have responded to the kernel, with the IP version of {@code like}. */
    public List<InetAddress> neighbours(int link, InetAddress like) throws IOException {
        return netlink.dump(new NetlinkMessage(Kind.NEIGHBOUR, Netlink.family(like))).stream()
                .filter(entry -> entry.intAt(NEIGHBOUR_INDEX) == link
                        && (entry.shortAt(NEIGHBOUR_STATE) & RESPONDED_STATES) != 0)
                .map(entry -> NetlinkMessage.address(entry.attribute(NEIGHBOUR_ADDRESS)))
                .filter(Objects::nonNull)
                .filter(neighbour -> Netlink.family(neighbour) == Netlink.family(like))
                .toList();
    }

    /**
     * Returns the MAC addresses of the host's Ethernet interfaces, because Linux answers ARP on any of them, even on one
     * without an address. On a host with very many, those with an address come first, and the ports of bridges last.
     */
    public Set<Long> macAddresses() {
        return macAddresses;
    }

    private Set<Long> selectMacAddresses() {
        Set<Integer> addressed = hostAddresses.stream()
                .filter(own -> !own.address().isLinkLocalAddress())
                .map(Address::link)
                .collect(Collectors.toSet());
        return host.links().stream()
                .filter(Link::isEthernet)
                .sorted(Comparator.comparing((Link link) -> !addressed.contains(link.index()))
                        .thenComparing(Link::isPort)
                        .thenComparing(link -> !link.hasCarrier())
                        .thenComparingInt(Link::index))
                .map(Link::mac)
                .distinct()
                .limit(MAX_MAC_ADDRESSES)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the leases in the snapshot, including those of an earlier process. */
    public Set<Lease> leases() {
        return leases;
    }

    /**
     * Returns whether an IPv4 lease is listed before all of the host's own addresses on its interface, as after a
     * restart of the network. The kernel then uses it as the source of broadcasts and multicasts.
     */
    public boolean precedesHostAddresses(Lease lease) {
        return lease.address() instanceof Inet4Address
                && addressesOn(lease.link(), lease.address())
                        .anyMatch(own -> !own.address().isLinkLocalAddress())
                && host.addresses().stream()
                        .filter(own -> own.link() == lease.link() && own.address() instanceof Inet4Address)
                        .takeWhile(own -> own.metric() == LEASE_METRIC)
                        .anyMatch(own -> own.address().equals(lease.address()));
    }

    /**
     * Returns the lease for a configured address. An IPv4 address keeps its prefix only while the interface has no
     * address of the host in that subnet, so that it does not become the source of the host's own connections.
     */
    public Lease leaseFor(InetAddress address, int prefixLength, Place place) {
        boolean hasSubnet = address instanceof Inet4Address
                && addressesOn(place.index(), address)
                        .anyMatch(own -> own.prefixLength() <= prefixLength && own.isOnLink(address));
        return new Lease(address, hasSubnet ? Routes.bits(address) : prefixLength, place.index());
    }

    /** Returns whether the interface of a lease has its address, with any prefix. */
    public boolean hasAddress(Lease lease) {
        return leases.stream()
                .anyMatch(
                        other -> other.link() == lease.link() && other.address().equals(lease.address()));
    }

    /** Returns whether the interface has a lease, but the kernel has lost the local route for its address. */
    public boolean lacksLocalRoute(Lease lease) throws IOException {
        return leases.contains(lease)
                && usesDefaultTables(lease.link())
                && !new Routes(netlink).hasLocalRoute(lease.address(), lease.link());
    }

    /** Returns how packets from {@code source}, an address of the interface, reach the other hosts of its subnet. */
    Reach reachOfSubnet(InetAddress source, int link) throws IOException {
        if (LinkLocalIds.isPerInterface(source) || !usesDefaultTables(link)) {
            return Reach.UNKNOWN;
        }
        List<Address> subnets =
                host.addresses().stream().filter(own -> own.isOnLink(source)).toList();
        int prefixLength = subnets.stream()
                .filter(own -> own.link() == link)
                .mapToInt(Address::prefixLength)
                .min()
                .orElse(Routes.bits(source));
        Set<Integer> links = subnets.stream().map(Address::link).collect(Collectors.toSet());
        return new Routes(netlink).reachOfSubnet(source, prefixLength, links);
    }

    /** Returns whether the kernel has added a route to the subnet of {@code source} with an address of the interface. */
    boolean addsSubnetRoute(InetAddress source, int link) {
        return host.addresses().stream()
                .anyMatch(own -> own.link() == link
                        && own.addsSubnetRoute()
                        && own.prefixLength() < Routes.bits(source)
                        && own.isOnLink(source));
    }

    /** Returns whether the address may have routes of its own, which the kernel shows only while the host has it. */
    boolean mayHaveOwnRoutes(InetAddress address) throws IOException {
        return new Routes(netlink).hasRuleFrom(address);
    }

    /** A VRF device has its own routing table, and no ARP. {@link #place} rejects the ports of a VRF. */
    private boolean usesDefaultTables(int index) {
        Link link = host.link(index);
        return link != null && link.usesArp();
    }

    /**
     * Sets {@code promote_secondaries} for a lease with an IPv4 subnet. An address that is later added to that subnet
     * becomes a secondary of the lease, and the kernel would otherwise delete it together with the lease.
     */
    private void protectSecondaries(Lease lease) throws IOException {
        if (lease.address() instanceof Inet4Address && lease.prefixLength() < Routes.bits(lease.address())) {
            byte[] enabled = ByteBuffer.allocate(Integer.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .putInt(1)
                    .array();
            byte[] settings = NetlinkMessage.nested(INET_SETTINGS, NetlinkMessage.nested(PROMOTE_SECONDARIES, enabled));
            netlink.change(new NetlinkMessage(Kind.LINK, 0)
                    .setInt(HostNetwork.LINK_INDEX, lease.link())
                    .with(LINK_FAMILIES, NetlinkMessage.nested(Netlink.AF_INET, settings)));
        }
    }

    /** Adds an address, or restarts its lifetime. The kernel removes it after that time, also if the node is killed. */
    public void renew(Lease lease, int lifetimeSeconds) throws IOException {
        if (!leases.contains(lease)) {
            protectSecondaries(lease);
        }
        // A preferred lifetime of 0 keeps the host's own IPv6 connections from using the address.
        boolean isV4 = lease.address() instanceof Inet4Address;
        NetlinkMessage address = message(lease)
                .with(HostNetwork.ADDRESS_METRIC, LEASE_METRIC)
                .with(HostNetwork.ADDRESS_FLAGS, isV4 ? 0 : HostNetwork.NO_DAD)
                .with(HostNetwork.ADDRESS_LIFETIMES, isV4 ? lifetimeSeconds : 0, lifetimeSeconds, 0, 0);
        if (leases.contains(lease)) {
            netlink.replaceQuietly(address); // a renewal changes nothing that a pass must see
        } else {
            isQuiet = false; // the event for a new IPv6 address comes later
            netlink.replace(address);
        }
    }

    /** Removes an address. */
    public void end(Lease lease) throws IOException {
        try {
            if (leases.contains(lease)) {
                protectSecondaries(lease); // Another program may have reset it.
            }
            netlink.delete(message(lease));
        } catch (Netlink.RejectedException e) {
            if (e.errno != LibC.EADDRNOTAVAIL) { // it has just expired
                throw new IOException("Cannot remove " + AddressText.of(lease.address()) + ": " + e.getMessage(), e);
            }
        }
    }

    /**
     * Returns the kernel's error if this process lacks the permission to change addresses. The request changes nothing:
     * no interface has the index 0, and the kernel checks the permission before it looks for the interface.
     */
    public Optional<String> denialOfChanges() {
        try {
            netlink.delete(message(new Lease(REMOTE_V4, Routes.bits(REMOTE_V4), 0)));
            return Optional.empty();
        } catch (IOException e) {
            boolean isDenied = e instanceof Netlink.RejectedException rejection && rejection.errno == LibC.EPERM;
            return isDenied ? Optional.of(String.valueOf(e.getMessage())) : Optional.empty();
        }
    }

    private static NetlinkMessage message(Lease lease) {
        byte[] address = lease.address().getAddress();
        return new NetlinkMessage(Kind.ADDRESS, Netlink.family(lease.address()))
                .setByte(HostNetwork.ADDRESS_PREFIX, lease.prefixLength())
                .setInt(HostNetwork.ADDRESS_INDEX, lease.link())
                .with(HostNetwork.ADDRESS_LOCAL, address)
                .with(ADDRESS_NETWORK, address);
    }

    /**
     * Sets, for exactly these addresses, the balancer to which the kernel passes the clients' packets once the TUN
     * device has gone. This covers the time between the death of the node and the takeover. It takes effect only for
     * addresses with a backend on this host, because the TUN plane's routing rules exist only for them.
     */
    public void setStandbyRoutes(String device, Map<InetAddress, InetAddress> nextHops) throws IOException {
        if (nextHops.isEmpty() && device.equals(deviceWithoutRoutes)) {
            return;
        }
        deviceWithoutRoutes = "";
        new Routes(netlink).setStandby(LocalBackends.table(device), nextHops);
        deviceWithoutRoutes = nextHops.isEmpty() ? device : "";
    }

    @Override
    public void close() {
        netlink.close();
        if (events != null) {
            events.close();
        }
    }
}
