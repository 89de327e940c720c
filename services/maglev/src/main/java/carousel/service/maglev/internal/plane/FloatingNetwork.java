package carousel.service.maglev.internal.plane;

import carousel.api.config.AddressText;
import carousel.service.maglev.internal.host.LibC;
import carousel.service.maglev.internal.host.Netlink;
import carousel.service.maglev.internal.host.Netlink.Kind;
import carousel.service.maglev.internal.host.NetlinkMessage;
import carousel.service.maglev.internal.plane.HostNetwork.Address;
import carousel.service.maglev.internal.plane.HostNetwork.Link;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A snapshot of the host's network, with the changes that floating addresses need. Not thread-safe. */
public final class FloatingNetwork implements AutoCloseable {
    /** The lifetime of a leased address. The kernel removes it after this time, so it cannot outlive a killed node. */
    public static final int LEASE_SECONDS = 3;

    /** Marks the leased addresses. */
    private static final int LEASE_METRIC = 0x4d01_0000;

    private static final int MAX_MAC_ADDRESSES = 64;

    /**
     * The interface of a floating address.
     *
     * @param ownAddress the host's permanent address in the subnet of the floating address, if it has one
     */
    public record Place(int index, String name, long mac, Optional<InetAddress> ownAddress) {}

    /** An address that this node has put on the interface with the index {@code link}. */
    public record Lease(InetAddress address, int prefixLength, int link) {}

    private final Netlink netlink;
    private final HostNetwork host;

    private FloatingNetwork(Netlink netlink, HostNetwork host) {
        this.netlink = netlink;
        this.host = host;
    }

    /** Reads the host's interfaces and addresses. */
    public static FloatingNetwork open() throws IOException {
        TunPlane.loadNativeCalls();
        Netlink netlink = Netlink.open(Netlink.Subsystem.ROUTING);
        try {
            return new FloatingNetwork(netlink, HostNetwork.read(netlink));
        } catch (IOException e) {
            netlink.close();
            throw e;
        }
    }

    /**
     * Selects the interface for an address. An address with a prefix on a named interface defines its own subnet.
     *
     * @param interfaces the first of these that exists is used; empty to select the interface by subnet
     * @param key the configuration key of {@code interfaces}, for error messages
     * @throws IOException with the cause and the remedy, if there is no working interface
     */
    public Place place(InetAddress address, int prefixLength, List<String> interfaces, String key) throws IOException {
        Link link = interfaces.isEmpty() ? linkBySubnet(address, key) : linkByName(interfaces, key);
        if (!link.isEthernet() || link.isPort()) {
            throw new IOException("The interface " + link.name() + " cannot answer ARP or NDP. Set " + key
                    + " to an Ethernet interface that is not a port of a bridge or bond.");
        }
        if (!link.hasCarrier()) {
            throw new IOException("The interface " + link.name() + " is down. Bring it up, and check its cable.");
        }
        Optional<InetAddress> own = subnets(address)
                .filter(subnet -> subnet.link() == link.index())
                .map(Address::address)
                .findFirst();
        if (own.isEmpty() && prefixLength == Routes.bits(address)) {
            throw new IOException("The address is outside the subnets of " + link.name() + ". Correct the address or "
                    + key + ", or append /PREFIX to the address if that network has a second subnet.");
        }
        return new Place(link.index(), link.name(), link.mac(), own);
    }

    private Link linkByName(List<String> names, String key) throws IOException {
        return names.stream()
                .map(host::link)
                .filter(Objects::nonNull)
                .findFirst()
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
                        + " address in one of them, or set " + key + " and append /PREFIX to the address."));
    }

    private Stream<Address> subnets(InetAddress address) {
        return host.addresses().stream()
                .filter(own -> own.metric() != LEASE_METRIC && !own.address().equals(address) && own.isOnLink(address));
    }

    /** Returns the name of an interface that has the address, other than by a lease of this node. */
    public Optional<String> otherHolder(InetAddress address) {
        return host.find(address).stream()
                .filter(own -> own.metric() != LEASE_METRIC)
                .map(own -> host.link(own.link()))
                .filter(Objects::nonNull)
                .map(Link::name)
                .findFirst();
    }

    /** Returns the MAC addresses of the interfaces that have a permanent address which is not link-local. */
    public Set<Long> macAddresses() {
        return host.addresses().stream()
                .filter(own -> !own.address().isLinkLocalAddress() && own.metric() != LEASE_METRIC)
                .map(own -> host.link(own.link()))
                .filter(Objects::nonNull)
                .filter(Link::isEthernet)
                .map(Link::mac)
                .distinct()
                .limit(MAX_MAC_ADDRESSES)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the leases in the snapshot, including those of an earlier process. */
    public List<Lease> leases() {
        return host.addresses().stream()
                .filter(own -> own.metric() == LEASE_METRIC)
                .map(own -> new Lease(own.address(), own.prefixLength(), own.link()))
                .toList();
    }

    /** Adds an address, or restarts its lifetime. */
    public void renew(Lease lease) throws IOException {
        // A preferred lifetime of 0 keeps the host's own IPv6 connections from using the address.
        boolean isV4 = lease.address() instanceof Inet4Address;
        netlink.replace(message(lease)
                .with(HostNetwork.ADDRESS_METRIC, LEASE_METRIC)
                .with(LocalBackends.ADDRESS_FLAGS, isV4 ? 0 : LocalBackends.NO_DAD)
                .with(LocalBackends.ADDRESS_LIFETIMES, isV4 ? LEASE_SECONDS : 0, LEASE_SECONDS, 0, 0));
    }

    /** Removes an address. */
    public void end(Lease lease) throws IOException {
        try {
            netlink.delete(message(lease));
        } catch (Netlink.RejectedException e) {
            if (e.errno != LibC.EADDRNOTAVAIL) { // it has just expired
                throw new IOException("Cannot remove " + AddressText.of(lease.address()) + ": " + e.getMessage(), e);
            }
        }
    }

    private static NetlinkMessage message(Lease lease) {
        byte[] address = lease.address().getAddress();
        return new NetlinkMessage(Kind.ADDRESS, Netlink.family(lease.address()))
                .setByte(HostNetwork.ADDRESS_PREFIX, lease.prefixLength())
                .setInt(HostNetwork.ADDRESS_INDEX, lease.link())
                .with(HostNetwork.ADDRESS_LOCAL, address);
    }

    /**
     * Sets, for exactly these addresses, the balancer to which the kernel passes the clients' packets once the TUN
     * device has gone. This covers the time between the death of the node and the takeover. It takes effect only for
     * addresses with a backend on this host, because {@link DivertRules} exist only for them.
     */
    public void setStandbyRoutes(String device, Map<InetAddress, InetAddress> nextHops) throws IOException {
        new Routes(netlink).setStandby(LocalBackends.table(device), nextHops);
    }

    @Override
    public void close() {
        netlink.close();
    }
}
