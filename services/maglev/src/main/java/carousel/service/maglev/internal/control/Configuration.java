package carousel.service.maglev.internal.control;

import carousel.api.maglev.Backend.Encapsulation;
import carousel.api.maglev.HashKey;
import carousel.api.maglev.VirtualAddress;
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
 */
record Configuration(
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
        Map<String, PoolSettings> pools) {

    /**
     * A configured pool.
     *
     * @param backends sorted by the bytes of their names
     * @param check null if the backends have no health check
     * @param slowStartMillis how long a new or recovered backend gets less than its full share; 0 disables slow start
     * @param fallback the fallback pool, which gets new flows while no backend of this pool can; null for none
     */
    record PoolSettings(
            String name,
            int tableSize,
            List<BackendSettings> backends,
            @Nullable Check check,
            int slowStartMillis,
            @Nullable String fallback) {}

    /** The administrative state of a backend. */
    enum AdminState {
        UP,
        DRAINING,
        DISABLED
    }

    record BackendSettings(
            String name, InetAddress address, int weight, AdminState adminState, Encapsulation encapsulation) {}

    enum CheckType {
        /** Succeeds if a TCP connection can be established. */
        TCP,
        /** Succeeds if a GET returns a status from 200 to 399. */
        HTTP,
        /** Succeeds if a datagram gets a response. */
        UDP,
        /** Succeeds if a ping gets a response. */
        ICMP
    }

    /**
     * A health check.
     *
     * @param port 0 for ICMP
     * @param path the request path for HTTP
     * @param rise the number of consecutive successes after which a backend counts as alive
     * @param fall the number of consecutive failures after which it counts as dead
     */
    record Check(
            String name,
            CheckType type,
            int port,
            String path,
            int intervalMillis,
            int timeoutMillis,
            int rise,
            int fall) {}
}
