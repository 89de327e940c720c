package carousel.service.maglev.internal.common.host;

import carousel.service.maglev.internal.common.host.Netlink.Kind;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A snapshot of the host's network interfaces and their addresses. */
public record HostNetwork(List<Link> links, List<Address> addresses) {
    // struct ifinfomsg and its attributes
    public static final int LINK_INDEX = 4;
    public static final int LINK_FLAGS = 8;
    public static final int LINK_CHANGED_FLAGS = 12;
    public static final int LINK_MTU = 4;
    public static final int UP = 1;
    private static final int LINK_TYPE = 2;
    private static final int LINK_MAC = 1;
    private static final int LINK_NAME = 3;
    private static final int LINK_MASTER = 10;
    private static final int NO_ARP = 0x80;
    private static final int LOWER_UP = 0x10000;
    private static final int ETHERNET = 1;

    // struct ifaddrmsg and its attributes
    public static final int ADDRESS_PREFIX = 1;
    public static final int ADDRESS_SCOPE = 3;
    public static final int ADDRESS_INDEX = 4;
    public static final int ADDRESS_LOCAL = 2;
    public static final int ADDRESS_METRIC = 9;
    public static final int ADDRESS_LIFETIMES = 6;
    public static final int ADDRESS_FLAGS = 8;
    public static final int NO_DAD = 0x02;
    private static final int NO_PREFIX_ROUTE = 0x200;
    private static final int ADDRESS_PEER = 1;

    /** The index of the interface {@code lo} in every network namespace. */
    public static final int LOOPBACK = 1;

    /**
     * A network interface.
     *
     * @param isPort whether it belongs to a bridge or bond, which receives its packets instead
     * @param mac the MAC address of an Ethernet interface, in the low 48 bits
     */
    public record Link(int index, String name, boolean isEthernet, boolean isPort, int flags, int mtuBytes, long mac) {
        public boolean isUp() {
            return (flags & UP) != 0;
        }

        public boolean usesArp() {
            return (flags & NO_ARP) == 0;
        }

        public boolean hasCarrier() {
            return isUp() && (flags & LOWER_UP) != 0;
        }
    }

    /**
     * An address of the interface with the index {@code link}.
     *
     * @param addsSubnetRoute whether the kernel has added a route to the subnet together with the address
     */
    public record Address(InetAddress address, int prefixLength, int link, int metric, boolean addsSubnetRoute) {
        /** Returns whether another address is in this one's subnet. */
        public boolean isOnLink(InetAddress other) {
            byte[] own = address.getAddress();
            BigInteger difference = new BigInteger(1, own).xor(new BigInteger(1, other.getAddress()));
            return own.length == other.getAddress().length
                    && difference.bitLength() <= own.length * Byte.SIZE - prefixLength;
        }
    }

    public static HostNetwork read(Netlink netlink) throws IOException {
        List<Link> links = new ArrayList<>();
        for (NetlinkMessage link : netlink.dump(new NetlinkMessage(Kind.LINK, 0))) {
            links.add(new Link(
                    link.intAt(LINK_INDEX),
                    link.text(LINK_NAME),
                    link.shortAt(LINK_TYPE) == ETHERNET,
                    link.number(LINK_MASTER) != 0,
                    link.intAt(LINK_FLAGS),
                    link.number(LINK_MTU),
                    mac(link.attribute(LINK_MAC))));
        }
        List<Address> addresses = new ArrayList<>();
        for (NetlinkMessage entry : netlink.dump(new NetlinkMessage(Kind.ADDRESS, 0))) {
            ByteBuffer local = entry.attribute(ADDRESS_LOCAL);
            InetAddress address = NetlinkMessage.address(local == null ? entry.attribute(ADDRESS_PEER) : local);
            if (address != null) {
                addresses.add(new Address(
                        address,
                        entry.byteAt(ADDRESS_PREFIX),
                        entry.intAt(ADDRESS_INDEX),
                        entry.number(ADDRESS_METRIC),
                        (entry.number(ADDRESS_FLAGS) & NO_PREFIX_ROUTE) == 0
                                && address.equals(NetlinkMessage.address(entry.attribute(ADDRESS_PEER)))));
            }
        }
        return new HostNetwork(links, addresses);
    }

    /** Queries whether one interface has a carrier. An interface that has been removed has none. */
    public static boolean hasCarrier(Netlink netlink, int index) throws IOException {
        try {
            NetlinkMessage link = netlink.get(new NetlinkMessage(Kind.LINK, 0).setInt(LINK_INDEX, index));
            return (link.intAt(LINK_FLAGS) & LOWER_UP) != 0;
        } catch (Netlink.RejectedException removed) {
            return false;
        }
    }

    private static long mac(@Nullable ByteBuffer bytes) {
        long mac = 0;
        while (bytes != null && bytes.hasRemaining()) {
            mac = (mac << Byte.SIZE) | Byte.toUnsignedInt(bytes.get());
        }
        return mac;
    }

    public @Nullable Link link(String name) {
        return links.stream().filter(link -> link.name().equals(name)).findAny().orElse(null);
    }

    public @Nullable Link link(int index) {
        return links.stream().filter(link -> link.index() == index).findAny().orElse(null);
    }

    /** Returns the places where the host has an address. */
    public List<Address> find(InetAddress address) {
        return addresses.stream().filter(own -> own.address().equals(address)).toList();
    }
}
