package carousel.service.maglev.internal.common.health;

import carousel.api.internal.maglev.Backend.Encapsulation;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * The path that clients' packets take from this node to a virtual address on a backend.
 *
 * @param address the virtual address
 * @param protocol its IP protocol, or 0 for any
 * @param port its port, or 0 for any
 * @param tunnelSource this node's tunnel address; null if it has none
 */
public record ServicePath(
        InetAddress address,
        int protocol,
        int port,
        Encapsulation encapsulation,
        @Nullable InetAddress tunnelSource,
        int guePort) {}
