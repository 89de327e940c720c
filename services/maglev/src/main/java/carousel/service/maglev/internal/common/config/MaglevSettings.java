package carousel.service.maglev.internal.common.config;

import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.api.internal.maglev.BalancerStatus.AdminState;
import carousel.api.internal.maglev.HashKey;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.common.health.Check;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The validated {@code maglev.*} keys.
 *
 * @param tunnels4 the IPv4 tunnel addresses by node id
 * @param tunnels6 the IPv6 tunnel addresses by node id
 * @param tracer a client that receives reports of where its packets go; null for none
 * @param floating sorted by name
 * @param hookIntervalMillis how often the hook repeats an announcement; 0 for never
 */
public record MaglevSettings(
        HashKey hashKey,
        Map<Integer, Inet4Address> tunnels4,
        Map<Integer, Inet6Address> tunnels6,
        int guePort,
        int mtuBytes,
        int newFlowsPerSecond,
        int connections,
        String device,
        List<String> interfaces,
        boolean persistent,
        @Nullable InetSocketAddress tracer,
        List<VirtualAddress> addresses,
        Map<String, PoolSettings> pools,
        List<FloatingSettings> floating,
        int hookIntervalMillis) {

    /**
     * A configured pool.
     *
     * @param backends sorted by the bytes of their names
     * @param check null if the backends have no health check
     * @param slowStartMillis how long a new or recovered backend gets less than its full share; 0 disables slow start
     * @param fallback the fallback pool, which gets new flows while no backend of this pool can; null for none
     * @param snat whether NAT also replaces the client's address with the balancer's
     */
    public record PoolSettings(
            String name,
            int tableSize,
            List<BackendSettings> backends,
            @Nullable Check check,
            int slowStartMillis,
            @Nullable String fallback,
            boolean snat) {
        public boolean usesNat() {
            return usesNat(backends);
        }

        static boolean usesNat(List<BackendSettings> backends) {
            return !backends.isEmpty() && backends.getFirst().encapsulation() == Encapsulation.NAT;
        }
    }

    /**
     * A configured backend.
     *
     * @param port the port to which NAT translates, or 0 to keep the client's destination port
     */
    public record BackendSettings(
            String name,
            InetAddress address,
            int weight,
            AdminState adminState,
            Encapsulation encapsulation,
            int port) {}

    /** Returns a copy with another flow table and other floating addresses. Neither affects the choice of backends. */
    MaglevSettings with(int otherConnections, List<FloatingSettings> otherFloating) {
        return new MaglevSettings(
                hashKey,
                tunnels4,
                tunnels6,
                guePort,
                mtuBytes,
                newFlowsPerSecond,
                otherConnections,
                device,
                interfaces,
                persistent,
                tracer,
                addresses,
                pools,
                otherFloating,
                hookIntervalMillis);
    }

    /**
     * Returns whether a node forwards packets. It needs a tunnel address, unless the cluster uses no tunnels at all.
     */
    public boolean isBalancer(int nodeId) {
        if (!tunnels4.isEmpty() || !tunnels6.isEmpty()) {
            return tunnels4.containsKey(nodeId) || tunnels6.containsKey(nodeId);
        }
        List<BackendSettings> backends = pools.values().stream()
                .flatMap(pool -> pool.backends().stream())
                .toList();
        return !backends.isEmpty()
                && backends.stream()
                        .noneMatch(backend -> backend.encapsulation().isTunnel());
    }
}
