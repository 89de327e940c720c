package carousel.service.maglev.internal.balancer.packet.selection;

import carousel.api.internal.maglev.ConnectionHash;
import carousel.api.internal.maglev.ForwardingSettings;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.balancer.packet.counter.CounterRegistry;
import carousel.service.maglev.internal.common.ip.Flow;
import carousel.service.maglev.internal.common.ip.FlowHash;
import carousel.service.maglev.internal.common.ip.PackedAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A forwarding state, compiled for packet processing.
 *
 * @param byAddress the backends and balancers by their address
 * @param balancers the pool of balancers, for redirecting fragments
 * @param tunnel4 the local IPv4 tunnel address; null if IPv4 tunnel packets are not accepted
 * @param tunnel6 the same for IPv6
 * @param tracer a client that receives reports of where its packets go; null for none
 */
public record ForwardingTables(
        ForwardingSettings settings,
        FlowHash flowHash,
        ConnectionHash connectionHash,
        VirtualServiceTable services,
        Map<PackedAddress, List<Target>> byAddress,
        TargetPool balancers,
        @Nullable PackedAddress tunnel4,
        @Nullable PackedAddress tunnel6,
        @Nullable PackedAddress tracer) {

    /** Compiles a state. Throws {@link IllegalArgumentException} if the settings make a backend unreachable. */
    public static ForwardingTables of(ForwardingState state, TargetRegistry.Update targets, CounterRegistry counters) {
        Map<String, TargetPool> pools = new HashMap<>();
        state.pools().values().stream()
                .filter(pool -> !pool.isTranslated())
                .forEach(pool -> pools.put(pool.name(), pool(pool, targets)));
        ConnectionHash connectionHash = new ConnectionHash(state.settings().hashKey());
        List<VirtualService> services = new ArrayList<>();
        for (VirtualAddress address : state.addresses()) {
            TargetPool pool = pools.get(address.pool());
            if (pool == null) {
                continue; // the pool uses NAT
            }
            services.add(new VirtualService(
                    address,
                    pool,
                    fallback(state, address, pools),
                    ClientPrefix.of(address, connectionHash),
                    counters.serviceTraffic(address.name()),
                    counters.service(address.name()),
                    counters.serviceDrops(address.name())));
        }
        ForwardingSettings settings = state.settings();
        TargetPool balancers = pool(state.balancers(), targets);
        Map<PackedAddress, List<Target>> byAddress = Stream.concat(pools.values().stream(), Stream.of(balancers))
                .flatMap(pool -> pool.targets().stream())
                .collect(Collectors.groupingBy(target -> target.address));
        return new ForwardingTables(
                settings,
                new FlowHash(settings.hashKey()),
                connectionHash,
                new VirtualServiceTable(services),
                byAddress,
                balancers,
                packed(settings.tunnel4()),
                packed(settings.tunnel6()),
                settings.tracer() == null ? null : packed(settings.tracer().getAddress()));
    }

    private static @Nullable TargetPool fallback(
            ForwardingState state, VirtualAddress address, Map<String, TargetPool> pools) {
        Pool pool = state.pools().get(address.pool());
        return pool == null || pool.fallback() == null ? null : pools.get(pool.fallback());
    }

    private static TargetPool pool(Pool pool, TargetRegistry.Update targets) {
        List<Target> members = pool.backends().stream()
                .map(backend -> targets.get(pool.name(), backend))
                .toList();
        return new TargetPool(pool.name(), members, pool.table());
    }

    private static @Nullable PackedAddress packed(@Nullable InetAddress address) {
        return address == null ? null : PackedAddress.of(address);
    }

    /** Returns whether the packet is addressed to this balancer's tunnel address. */
    public boolean isForTunnelAddress(Flow flow) {
        PackedAddress own = flow.isV6 ? tunnel6 : tunnel4;
        return own != null && own.isDestinationOf(flow);
    }

    public boolean isTraced(Flow flow) {
        return tracer != null && tracer.isSourceOf(flow);
    }

    /** Returns the backends at the packet's destination address. */
    public List<Target> targetsAt(Flow flow) {
        return byAddress.getOrDefault(
                new PackedAddress(flow.isV6, flow.destinationHigh, flow.destinationLow), List.of());
    }

    /** Returns whether this member of the balancer pool is the local node. */
    public boolean isSelf(Target balancer) {
        InetAddress address = balancer.backend.address();
        return address.equals(settings.tunnel4()) || address.equals(settings.tunnel6());
    }
}
