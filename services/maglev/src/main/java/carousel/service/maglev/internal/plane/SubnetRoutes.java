package carousel.service.maglev.internal.plane;

import carousel.api.config.AddressText;
import carousel.service.maglev.internal.host.Netlink;
import carousel.service.maglev.internal.host.Netlink.Kind;
import carousel.service.maglev.internal.host.NetlinkMessage;
import carousel.service.maglev.internal.plane.FloatingNetwork.Lease;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The routes to the subnets of leased IPv4 addresses. Each has a lease as its source address, so the kernel removes it
 * with that lease, also after the node was killed. Not thread-safe.
 */
public final class SubnetRoutes {
    // struct rtmsg and its attributes
    private static final int PREFIX_LENGTH = 1;
    private static final int PROTOCOL = 5;
    private static final int SCOPE = 6;
    private static final int TYPE = 7;
    private static final int DESTINATION = 1;
    private static final int INTERFACE = 4;
    private static final int METRIC = 6;
    private static final int SOURCE = 7;
    private static final int TABLE = 15;

    private static final int PROTOCOL_STATIC = 4;
    private static final int SCOPE_LINK = 253;
    private static final int TYPE_UNICAST = 1;
    private static final int ESRCH = 3;

    private record Subnet(int network, int prefixLength, int link) {}

    private final Set<Subnet> added = new HashSet<>();

    /** Sets one route for each subnet. Replacing a route with an equal one has no effect. */
    void set(Netlink netlink, Map<Lease, Integer> prefixLengths) throws IOException {
        Map<Subnet, Lease> wanted = new HashMap<>();
        prefixLengths.forEach((lease, prefixLength) -> {
            int network =
                    ByteBuffer.wrap(lease.address().getAddress()).getInt() & (-1 << (Integer.SIZE - prefixLength));
            wanted.putIfAbsent(new Subnet(network, prefixLength, lease.link()), lease);
        });
        for (Map.Entry<Subnet, Lease> route : wanted.entrySet()) {
            try {
                netlink.replace(message(route.getKey())
                        .with(SOURCE, route.getValue().address().getAddress()));
            } catch (IOException e) {
                throw new IOException(
                        "Cannot add the route to the subnet of "
                                + AddressText.of(route.getValue().address()) + ": " + e.getMessage(),
                        e);
            }
            added.add(route.getKey());
        }
        for (Subnet subnet : List.copyOf(added)) {
            if (!wanted.containsKey(subnet)) {
                added.remove(subnet);
                delete(netlink, subnet);
            }
        }
    }

    private static void delete(Netlink netlink, Subnet subnet) throws IOException {
        try {
            netlink.delete(message(subnet));
        } catch (Netlink.RejectedException e) {
            if (e.errno != ESRCH) { // it has gone with its lease
                throw e;
            }
        }
    }

    /** The high metric ranks the route after the host's own, and distinguishes it from them. */
    private static NetlinkMessage message(Subnet subnet) {
        return new NetlinkMessage(Kind.ROUTE, Netlink.AF_INET)
                .setByte(PREFIX_LENGTH, subnet.prefixLength())
                .setByte(PROTOCOL, PROTOCOL_STATIC)
                .setByte(SCOPE, SCOPE_LINK)
                .setByte(TYPE, TYPE_UNICAST)
                .with(TABLE, Routes.MAIN_TABLE)
                .with(
                        DESTINATION,
                        ByteBuffer.allocate(Integer.BYTES)
                                .putInt(subnet.network())
                                .array())
                .with(INTERFACE, subnet.link())
                .with(METRIC, FloatingNetwork.LEASE_METRIC);
    }
}
