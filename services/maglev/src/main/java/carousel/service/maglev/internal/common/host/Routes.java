package carousel.service.maglev.internal.common.host;

import carousel.service.maglev.internal.common.host.Netlink.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads and changes the kernel's routes to single addresses. */
public record Routes(Netlink netlink) {
    public static final int MAIN_TABLE = 254;

    /** The interface index of a route that silently drops its packets. */
    public static final int BLACKHOLE = 0;

    // struct rtmsg and its attributes
    private static final int PREFIX_LENGTH = 1;
    private static final int SOURCE_LENGTH = 2;
    private static final int PROTOCOL = 5;
    private static final int SCOPE = 6;
    private static final int TYPE = 7;
    private static final int FLAGS = 8;
    private static final int DESTINATION = 1;
    private static final int SOURCE = 2;
    private static final int INTERFACE = 4;
    private static final int GATEWAY = 5;
    private static final int METRIC = 6;
    private static final int METRICS = 8;
    private static final int MULTIPATH = 9;
    private static final int TABLE = 15;
    private static final int VIA = 18;
    private static final int METRICS_MTU = 2;
    private static final int NEXT_HOP_BYTES = 8;

    private static final int LOCAL_TABLE = 255;
    private static final int TYPE_UNICAST = 1;
    private static final int TYPE_LOCAL = 2;
    private static final int TYPE_BLACKHOLE = 6;
    private static final int SCOPE_LINK = 253;
    private static final int MATCHING_ROUTE = 0x2000;

    /** The protocol of a route that {@code ip route add} creates. */
    private static final int PROTOCOL_BOOT = 3;

    /** Higher than the default metrics, so that a route to the device takes precedence. */
    private static final int BLACKHOLE_METRIC = 4096;

    /** Distinguishes the standby routes from those that {@link #list} returns. */
    private static final int PROTOCOL_STATIC = 4;

    /** Ranks a standby route after the route to the device, and before the blackhole. */
    private static final int STANDBY_METRIC = 2048;

    /** A route to one address through the interface with the index {@code link}, or {@link #BLACKHOLE}. */
    public record Route(InetAddress address, int table, int link) {}

    /** A next hop. {@code gateway} is null if the destination is on the interface's network. */
    public record Hop(int link, @Nullable InetAddress gateway) {}

    /** The next hops for a destination, none if it is unreachable or local, and the route's own MTU or 0. */
    public record Lookup(List<Hop> hops, int mtuBytes) {}

    /** How a host reaches the other hosts of one of its subnets. */
    public enum Reach {
        /** Without a gateway, on an interface that is attached to the subnet. */
        DIRECT,
        /** Only other routes match, such as the default route or one of the type {@code unreachable}. */
        OTHER,
        NONE,
        /** The subnet has no other host, or the question does not apply to it. */
        UNKNOWN
    }

    /** Returns the route that the kernel would use for a packet from this host. */
    public Lookup lookup(InetAddress address) throws IOException {
        NetlinkMessage route;
        try {
            route = netlink.get(to(address).setInt(FLAGS, MATCHING_ROUTE));
        } catch (Netlink.RejectedException e) {
            return new Lookup(List.of(), 0);
        }
        List<Hop> hops = new ArrayList<>();
        ByteBuffer paths = route.attribute(MULTIPATH);
        if (paths != null) {
            for (int at = 0; at < paths.limit(); at += NetlinkMessage.aligned(paths.getShort(at))) {
                ByteBuffer path = paths.slice(at, paths.getShort(at)).order(paths.order());
                hops.add(hop(
                        path.getInt(4),
                        NetlinkMessage.attribute(path, NEXT_HOP_BYTES, GATEWAY),
                        NetlinkMessage.attribute(path, NEXT_HOP_BYTES, VIA)));
            }
        } else if (route.byteAt(TYPE) == TYPE_UNICAST) {
            hops.add(hop(route.number(INTERFACE), route.attribute(GATEWAY), route.attribute(VIA)));
        }
        ByteBuffer metrics = route.attribute(METRICS);
        ByteBuffer mtu = metrics == null ? null : NetlinkMessage.attribute(metrics, 0, METRICS_MTU);
        return new Lookup(hops, mtu == null ? 0 : mtu.getInt(0));
    }

    /** Returns whether the kernel has the route that delivers the packets for an address of an interface locally. */
    public boolean hasLocalRoute(InetAddress address, int link) throws IOException {
        try {
            if (netlink.get(to(address).with(INTERFACE, link)).byteAt(TYPE) == TYPE_LOCAL) {
                return true;
            }
        } catch (Netlink.RejectedException e) {
            // The table decides.
        }
        // A routing rule can hide the route from the query.
        return netlink.dump(new NetlinkMessage(Kind.ROUTE, Netlink.family(address)).with(TABLE, LOCAL_TABLE)).stream()
                .anyMatch(route -> route.byteAt(TYPE) == TYPE_LOCAL
                        && route.number(INTERFACE) == link
                        && address.equals(NetlinkMessage.address(route.attribute(DESTINATION))));
    }

    /**
     * Returns how packets from {@code source}, an address of this host, reach the other hosts of its subnet. It queries
     * one address for each host bit until it finds a direct route, because a single address could be local, be a
     * broadcast address, or have a more specific route.
     *
     * @param links the interfaces that are attached to the subnet
     */
    public Reach reachOfSubnet(InetAddress source, int prefixLength, Set<Integer> links) throws IOException {
        Reach reach = Reach.UNKNOWN;
        for (int bit = prefixLength; bit < bits(source); bit++) {
            byte[] neighbour = source.getAddress();
            neighbour[bit / Byte.SIZE] ^= (byte) (0x80 >> (bit % Byte.SIZE));
            NetlinkMessage query = new NetlinkMessage(Kind.ROUTE, Netlink.family(source))
                    .setByte(PREFIX_LENGTH, bits(source))
                    .setByte(SOURCE_LENGTH, bits(source))
                    .with(DESTINATION, neighbour)
                    .with(SOURCE, source.getAddress());
            try {
                NetlinkMessage route = netlink.get(query);
                if (route.byteAt(TYPE) == TYPE_UNICAST) {
                    Hop hop = hop(route.number(INTERFACE), route.attribute(GATEWAY), route.attribute(VIA));
                    if (hop.gateway() == null && links.contains(hop.link())) {
                        return Reach.DIRECT;
                    }
                    reach = Reach.OTHER;
                }
            } catch (Netlink.RejectedException e) {
                // Other errors come from a route of the type unreachable, prohibit or blackhole.
                reach = e.errno == LibC.ENETUNREACH && reach != Reach.OTHER ? Reach.NONE : Reach.OTHER;
            }
        }
        return reach;
    }

    /** Returns whether a routing rule selects packets by a source prefix that contains this address. */
    public boolean hasRuleFrom(InetAddress source) throws IOException {
        List<NetlinkMessage> rules;
        try {
            rules = netlink.dump(new NetlinkMessage(Kind.RULE, Netlink.family(source)));
        } catch (Netlink.RejectedException withoutPolicyRouting) {
            return false;
        }
        // A rule has its source in the same fields as a route.
        return rules.stream().anyMatch(rule -> {
            InetAddress prefix = NetlinkMessage.address(rule.attribute(SOURCE));
            return prefix != null
                    && new HostNetwork.Address(prefix, rule.byteAt(SOURCE_LENGTH), 0, 0, false).isOnLink(source);
        });
    }

    /** Creates a hop. {@code via} is a gateway of the other address family, preceded by that family. */
    private static Hop hop(int link, @Nullable ByteBuffer gateway, @Nullable ByteBuffer via) {
        return new Hop(link, NetlinkMessage.address(via == null ? gateway : via.position(Short.BYTES)));
    }

    /** Returns the routes of a table that this class could have added for an interface, or for any if it is 0. */
    public List<Route> list(int table, int link) throws IOException {
        List<Route> routes = new ArrayList<>();
        for (int family : new int[] {Netlink.AF_INET, Netlink.AF_INET6}) {
            NetlinkMessage filter = new NetlinkMessage(Kind.ROUTE, family)
                    .setByte(PROTOCOL, PROTOCOL_BOOT)
                    .with(TABLE, table);
            for (NetlinkMessage route : netlink.dump(filter)) {
                InetAddress address = NetlinkMessage.address(route.attribute(DESTINATION));
                int through = route.byteAt(TYPE) == TYPE_BLACKHOLE ? BLACKHOLE : route.number(INTERFACE);
                if (address != null
                        && route.byteAt(0) == family
                        && route.number(TABLE) == table
                        && route.byteAt(PROTOCOL) == PROTOCOL_BOOT
                        && route.byteAt(PREFIX_LENGTH) == bits(address)
                        && (link == 0 || link == through)) {
                    routes.add(new Route(address, table, through));
                }
            }
        }
        return routes;
    }

    /** Adds a route, in place of any other to this address with the same metric. */
    public void put(Route route) throws IOException {
        netlink.replace(message(route));
    }

    public void delete(Route route) throws IOException {
        netlink.delete(message(route));
    }

    /** Makes the standby routes of a table lead exactly these addresses to their gateways. */
    public void setStandby(int table, Map<InetAddress, InetAddress> gateways) throws IOException {
        Map<InetAddress, InetAddress> missing = new HashMap<>(gateways);
        for (int family : new int[] {Netlink.AF_INET, Netlink.AF_INET6}) {
            NetlinkMessage filter = new NetlinkMessage(Kind.ROUTE, family)
                    .setByte(PROTOCOL, PROTOCOL_STATIC)
                    .with(TABLE, table);
            for (NetlinkMessage route : netlink.dump(filter)) {
                InetAddress address = NetlinkMessage.address(route.attribute(DESTINATION));
                InetAddress gateway = NetlinkMessage.address(route.attribute(GATEWAY));
                if (address != null
                        && gateway != null
                        && route.byteAt(0) == family
                        && route.number(TABLE) == table
                        && route.byteAt(PROTOCOL) == PROTOCOL_STATIC
                        && !missing.remove(address, gateway)) {
                    netlink.delete(standby(table, address, gateway));
                }
            }
        }
        for (Map.Entry<InetAddress, InetAddress> route : missing.entrySet()) {
            netlink.replace(standby(table, route.getKey(), route.getValue()));
        }
    }

    private static NetlinkMessage standby(int table, InetAddress address, InetAddress gateway) {
        return to(address)
                .setByte(PROTOCOL, PROTOCOL_STATIC)
                .setByte(TYPE, TYPE_UNICAST)
                .with(TABLE, table)
                .with(METRIC, STANDBY_METRIC)
                .with(GATEWAY, gateway.getAddress());
    }

    private static NetlinkMessage message(Route route) {
        NetlinkMessage message =
                to(route.address()).setByte(PROTOCOL, PROTOCOL_BOOT).with(TABLE, route.table());
        return route.link() == BLACKHOLE
                ? message.setByte(TYPE, TYPE_BLACKHOLE).with(METRIC, BLACKHOLE_METRIC)
                : message.setByte(TYPE, TYPE_UNICAST).setByte(SCOPE, SCOPE_LINK).with(INTERFACE, route.link());
    }

    private static NetlinkMessage to(InetAddress address) {
        return new NetlinkMessage(Kind.ROUTE, Netlink.family(address))
                .setByte(PREFIX_LENGTH, bits(address))
                .with(DESTINATION, address.getAddress());
    }

    public static int bits(InetAddress address) {
        return address.getAddress().length * Byte.SIZE;
    }
}
