package carousel.service.maglev.internal.packet;

import carousel.api.maglev.ForwardingSettings;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.Pool;
import carousel.api.maglev.VirtualAddress;
import carousel.api.maglev.VirtualAddress.FlowKey;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A forwarding state, compiled for packet processing.
 *
 * @param byAddress the backends by their tunnel endpoint address
 * @param balancers the pool of balancers, for redirecting fragments
 * @param tunnel4 the local IPv4 tunnel address; null if IPv4 tunnel packets are not accepted
 * @param tunnel6 the same for IPv6
 * @param tracer a client that receives reports of where its packets go; null for none
 */
record Tables(
        ForwardingSettings settings,
        FlowHash flowHash,
        Services services,
        Map<AddressWords, List<Target>> byAddress,
        TargetPool balancers,
        @Nullable AddressWords tunnel4,
        @Nullable AddressWords tunnel6,
        @Nullable AddressWords tracer) {

    /** Compiles a state. Throws {@link IllegalArgumentException} if the settings make a backend unreachable. */
    static Tables of(ForwardingState state, Targets.Update targets, Ledger ledger) {
        Map<String, TargetPool> pools = new HashMap<>();
        state.pools().forEach((name, pool) -> pools.put(name, pool(pool, targets)));
        List<Service> services = new ArrayList<>();
        for (VirtualAddress address : state.addresses()) {
            TargetPool pool = pools.get(address.pool());
            if (pool == null) {
                throw new IllegalArgumentException("There is no pool " + address.pool() + ".");
            }
            services.add(new Service(
                    address,
                    pool,
                    lastResort(state, address, pools),
                    address.flowKey() == FlowKey.FIVE_TUPLE ? 0 : salt(address),
                    ledger.serviceTraffic(address.name()),
                    ledger.service(address.name()),
                    ledger.serviceDrops(address.name())));
        }
        ForwardingSettings settings = state.settings();
        Map<AddressWords, List<Target>> byAddress = pools.values().stream()
                .flatMap(pool -> pool.targets().stream())
                .collect(Collectors.groupingBy(target -> AddressWords.of(target.backend.address())));
        return new Tables(
                settings,
                new FlowHash(settings.hashKey()),
                new Services(services),
                byAddress,
                pool(state.balancers(), targets),
                words(settings.tunnel4()),
                words(settings.tunnel6()),
                settings.tracer() == null ? null : words(settings.tracer().getAddress()));
    }

    private static @Nullable TargetPool lastResort(
            ForwardingState state, VirtualAddress address, Map<String, TargetPool> pools) {
        Pool pool = state.pools().get(address.pool());
        return pool == null || pool.lastResort() == null ? null : pools.get(pool.lastResort());
    }

    private static TargetPool pool(Pool pool, Targets.Update targets) {
        List<Target> members = pool.backends().stream()
                .map(backend -> targets.get(pool.name(), backend))
                .toList();
        return new TargetPool(pool.name(), members, pool.table());
    }

    private static long salt(VirtualAddress address) {
        AddressWords words = AddressWords.of(address.address());
        long kind = (long) address.protocol() << Short.SIZE | address.port();
        return (words.high() * 31 + words.low() + kind) * 0x9E37_79B9_7F4A_7C15L;
    }

    private static @Nullable AddressWords words(@Nullable InetAddress address) {
        return address == null ? null : AddressWords.of(address);
    }

    /** Returns whether the packet is addressed to this balancer's tunnel address. */
    boolean isOurs(Flow flow) {
        AddressWords own = flow.isV6 ? tunnel6 : tunnel4;
        return own != null && own.isDestinationOf(flow);
    }

    boolean isTraced(Flow flow) {
        return tracer != null && tracer.isSourceOf(flow);
    }

    /** Returns the backends at the packet's destination address. */
    List<Target> targetsAt(Flow flow) {
        return byAddress.getOrDefault(
                new AddressWords(flow.isV6, flow.destinationHigh, flow.destinationLow), List.of());
    }

    /** Returns whether the balancer is this node. */
    boolean isSelf(Target balancer) {
        InetAddress address = balancer.backend.address();
        return address.equals(settings.tunnel4()) || address.equals(settings.tunnel6());
    }
}
