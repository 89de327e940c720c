package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.HashKey;
import carousel.api.internal.maglev.LookupTable;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Forwarding states of benchmarks. */
final class BenchStates {
    static final int CONNECTIONS = 1 << 22;
    private static final int TABLE_SIZE = 65_537;

    /**
     * The MTU of the links to the backends in {@code maglevnetwork.py}. A client's packet of 1,500 bytes fits with its
     * tunnel headers, so all compared balancers get segments of the same size.
     */
    private static final int MTU_BYTES = 1600;

    private BenchStates() {}

    static ForwardingState state(
            int newFlowsPerSecond, List<String> interfaces, List<VirtualAddress> addresses, Pool... pools)
            throws IOException {
        ForwardingSettings settings = new ForwardingSettings(
                HashKey.parse("000102030405060708090a0b0c0d0e0f"),
                (Inet4Address) InetAddress.getByName("10.99.0.1"),
                (Inet6Address) InetAddress.getByName("2001:db8:99::1"),
                6080,
                MTU_BYTES,
                newFlowsPerSecond,
                CONNECTIONS,
                "bench",
                interfaces,
                false,
                null);
        return new ForwardingState(
                1,
                settings,
                addresses,
                List.of(pools).stream().collect(Collectors.toMap(Pool::name, Function.identity())),
                new Pool("balancers", List.of(), LookupTable.EMPTY));
    }

    static VirtualAddress address(String name, String address, int protocol, int port, String pool) throws IOException {
        return new VirtualAddress(
                name,
                InetAddress.getByName(address),
                protocol,
                port,
                pool,
                VirtualAddress.FlowKey.FIVE_TUPLE,
                true,
                true,
                VirtualAddress.Echo.FORWARD,
                null,
                false);
    }

    /** Backends with equal shares of a table of the usual size. */
    static Pool pool(String name, int count, Encapsulation encapsulation, IntFunction<String> address)
            throws IOException {
        List<Backend> backends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            backends.add(new Backend(
                    String.format("%04d", i),
                    InetAddress.getByName(address.apply(i)),
                    encapsulation,
                    Backend.State.UP));
        }
        List<Integer> slots = new ArrayList<>();
        for (int i = 0; i < TABLE_SIZE; i++) {
            slots.add(i % count);
        }
        Collections.shuffle(slots, new Random(1));
        return new Pool(
                name,
                backends,
                new LookupTable(slots.stream().mapToInt(slot -> slot).toArray()));
    }
}
