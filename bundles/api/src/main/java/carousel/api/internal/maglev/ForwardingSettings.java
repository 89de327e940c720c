package carousel.api.internal.maglev;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The forwarding settings that apply to all virtual addresses.
 *
 * @param hashKey the key for all flow hashes, which is the same on all nodes
 * @param tunnel4 this node's source address for IPv4 tunnels, or null for none. Routers may also send encapsulated
 *     packets to it. It must not be an address of the host itself
 * @param tunnel6 the equivalent address for IPv6 tunnels
 * @param guePort the UDP port on which backends receive GUE
 * @param mtuBytes the maximum size of a packet to a backend, unless the plane has learned the path MTU
 * @param newFlowsPerSecond the maximum rate at which each thread or CPU tracks new flows; further flows are forwarded
 *     by the lookup table alone
 * @param connections the capacity of the connection table of each thread or CPU, a power of two
 * @param device the name for the system resources that a plane creates, such as a network device or a directory for
 *     pinned objects
 * @param interfaces the ingress interfaces, for planes that attach to network interfaces; may be empty
 * @param persistent whether the plane's devices and programs outlive its bundle and the node, so that forwarding
 *     continues during a restart
 * @param tracer a client that receives a datagram on this port for each of its packets, reporting where the packet
 *     went; null to disable tracing
 */
public record ForwardingSettings(
        HashKey hashKey,
        @Nullable Inet4Address tunnel4,
        @Nullable Inet6Address tunnel6,
        int guePort,
        int mtuBytes,
        int newFlowsPerSecond,
        int connections,
        String device,
        List<String> interfaces,
        boolean persistent,
        @Nullable InetSocketAddress tracer) {
    /**
     * Copies the list and validates the table capacity.
     *
     * @throws IllegalArgumentException if {@code connections} is not a power of two
     */
    public ForwardingSettings {
        interfaces = List.copyOf(interfaces);
        if (Integer.bitCount(connections) != 1) {
            throw new IllegalArgumentException(
                    connections + " is not a valid number of connections. Use a power of two.");
        }
    }
}
