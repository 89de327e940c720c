package carousel.service.maglev.internal.balancer.packet;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.HashKey;
import carousel.api.internal.maglev.LookupTable;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.maglev.VirtualAddress.Echo;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.table.MaglevTable;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds forwarding states of tests: one pool, some services. */
public final class States {
    public static final String VIP = "192.0.2.10";
    public static final String VIP6 = "2001:db8:f::10";
    public static final HashKey KEY = HashKey.parse("000102030405060708090a0b0c0d0e0f");

    final List<VirtualAddress> addresses = new ArrayList<>();
    final List<Backend> backends = new ArrayList<>();
    final List<Backend> balancers = new ArrayList<>();
    String tunnel = "10.99.0.1";
    int mtu = 1500;
    int newFlows = 125_000;
    int connections = 1024;

    @Nullable
    InetSocketAddress tracer;

    /** TCP port 80, UDP port 53 and IPv6's 443, and three backends of 10.77.0.0/24. */
    public static States usual(Encapsulation encapsulation) {
        States state = new States();
        state.service("web", VIP, 6, 80).service("dns", VIP, 17, 53).service("six", VIP6, 6, 443);
        for (int i = 11; i <= 13; i++) {
            state.backend("10.77.0." + i, encapsulation, Backend.State.UP);
        }
        return state;
    }

    States service(String name, String address, int protocol, int port) {
        return service(name, address, protocol, port, FlowKey.FIVE_TUPLE, true, Echo.FORWARD);
    }

    States service(String name, String address, int protocol, int port, FlowKey key, boolean fragments, Echo echo) {
        addresses.add(new VirtualAddress(
                name, Packets.address(address), protocol, port, "all", key, true, fragments, echo, null, false));
        return this;
    }

    States backend(String address, Encapsulation encapsulation, Backend.State state) {
        backends.removeIf(backend -> backend.name().equals(address));
        backends.add(new Backend(address, Packets.address(address), encapsulation, state));
        return this;
    }

    States state(String backend, Backend.State state) {
        return backend(backend, Encapsulation.GRE, state);
    }

    public ForwardingState build() {
        return build(null);
    }

    /** @param table null for Maglev's own */
    ForwardingState build(@Nullable LookupTable table) {
        ForwardingSettings settings = new ForwardingSettings(
                KEY,
                (Inet4Address) Packets.address(tunnel),
                (Inet6Address) Packets.address("2001:db8:99::1"),
                6080,
                mtu,
                newFlows,
                connections,
                "maglev",
                List.of(),
                false,
                tracer);
        Pool pool = pool("all", backends);
        return new ForwardingState(
                1,
                settings,
                addresses,
                Map.of("all", table == null ? pool : new Pool("all", pool.backends(), table)),
                pool("balancers", balancers));
    }

    private static Pool pool(String name, List<Backend> members) {
        List<Backend> sorted =
                members.stream().sorted(Comparator.comparing(Backend::name)).toList();
        List<String> names = sorted.stream().map(Backend::name).toList();
        int[] weights = sorted.stream()
                .mapToInt(member -> member.state() == Backend.State.UP ? 1 : 0)
                .toArray();
        return new Pool(name, sorted, MaglevTable.fill(names, weights, MaglevTable.DEFAULT_SIZE));
    }
}
