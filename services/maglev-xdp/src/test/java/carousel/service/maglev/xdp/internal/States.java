package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.Backend.State;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.HashKey;
import carousel.api.internal.maglev.LookupTable;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.api.internal.maglev.VirtualAddress.Echo;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds forwarding states of tests. */
final class States {
    static final String WEB = "192.0.2.10";
    static final String WEB6 = "2001:db8:f::10";

    private final List<VirtualAddress> addresses = new ArrayList<>();
    private final Map<String, List<Backend>> backends = new TreeMap<>();
    private final Map<String, LookupTable> tables = new TreeMap<>();
    private final Map<String, String> lastResorts = new TreeMap<>();
    int newFlowsPerSecond = 125_000;
    int connections = 1024;
    int mtuBytes = 1500;
    boolean hasTunnels = true;
    String device = "carousel-test";
    List<String> interfaces = List.of();
    boolean persistent;
    final List<ForwardingState.Port> checkedPorts = new ArrayList<>();

    @Nullable
    InetSocketAddress tracer;

    /** TCP to port 80 and 443 and UDP to port 53, and a pool without backends for them. */
    static States usual() {
        return new States()
                .address("web", WEB, 6, 80, "all", FlowKey.FIVE_TUPLE)
                .address("dns", WEB, 17, 53, "all", FlowKey.FIVE_TUPLE)
                .address("web6", WEB6, 6, 443, "all", FlowKey.FIVE_TUPLE);
    }

    States address(String name, String address, int protocol, int port, String pool, FlowKey key) {
        return address(new VirtualAddress(
                name, Packets.address(address), protocol, port, pool, key, true, true, Echo.FORWARD, null, false));
    }

    States address(VirtualAddress address) {
        addresses.removeIf(other -> other.name().equals(address.name()));
        addresses.add(address);
        backends.computeIfAbsent(address.pool(), pool -> new ArrayList<>());
        return this;
    }

    /** Adds a backend by its address, or changes its state. */
    States backend(String pool, String address, Encapsulation encapsulation, State state) {
        List<Backend> members = backends.computeIfAbsent(pool, name -> new ArrayList<>());
        members.removeIf(member -> member.name().equals(address));
        members.add(new Backend(address, Packets.address(address), encapsulation, state));
        members.sort(Comparator.comparing(Backend::name));
        return this;
    }

    States without(String pool, String backend) {
        backends.getOrDefault(pool, new ArrayList<>())
                .removeIf(member -> member.name().equals(backend));
        return this;
    }

    /** Gives all slots of a pool, a prime number of them, to the backends in turn. */
    States slots(String pool, int size, String... names) {
        List<String> members = backends.getOrDefault(pool, List.of()).stream()
                .map(Backend::name)
                .toList();
        int[] slots = new int[size];
        for (int i = 0; i < size; i++) {
            slots[i] = members.indexOf(names[i % names.length]);
        }
        return table(pool, new LookupTable(slots));
    }

    /** Gives the pool an empty fallback pool. */
    States lastResort(String pool, String other) {
        lastResorts.put(pool, other);
        backends.computeIfAbsent(other, name -> new ArrayList<>());
        return this;
    }

    States table(String pool, LookupTable table) {
        tables.put(pool, table);
        return this;
    }

    ForwardingState build() {
        ForwardingSettings settings = new ForwardingSettings(
                HashKey.parse("000102030405060708090a0b0c0d0e0f"),
                hasTunnels ? (Inet4Address) Packets.address("10.99.0.1") : null,
                hasTunnels ? (Inet6Address) Packets.address("2001:db8:99::1") : null,
                6080,
                mtuBytes,
                newFlowsPerSecond,
                connections,
                device,
                interfaces,
                persistent,
                tracer);
        Map<String, Pool> pools = new TreeMap<>();
        backends.forEach((name, members) -> pools.put(
                name, new Pool(name, members, tables.getOrDefault(name, LookupTable.EMPTY), lastResorts.get(name))));
        return new ForwardingState(
                1, settings, addresses, pools, new Pool("balancers", List.of(), LookupTable.EMPTY), checkedPorts);
    }
}
