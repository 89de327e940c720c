package carousel.api.internal.maglev;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * An address that clients connect to. A packet is matched against an exact entry first, then against an entry for any
 * port, and then against an entry for any protocol.
 *
 * @param name a unique name for logs and counters
 * @param address the destination address of the clients' packets
 * @param protocol the IP protocol number, or 0 for any
 * @param port the destination port, or 0 for any
 * @param pool the name of the pool that serves this address
 * @param flowKey the packet fields that select the backend of a new flow. Flows are always tracked by all five fields
 * @param connections whether flows are tracked; if not, the lookup table alone selects the backend
 * @param fragments whether fragments are forwarded
 * @param echo how pings are handled
 * @param affinity keeps each client on one backend, or null. If set, the client's prefix is hashed instead of {@code
 *     flowKey}
 * @param otherPortsLocal whether the host itself gets the packets to this IP address that match no entry. They are
 *     dropped unless one entry of the IP address has this set
 */
public record VirtualAddress(
        String name,
        InetAddress address,
        int protocol,
        int port,
        String pool,
        FlowKey flowKey,
        boolean connections,
        boolean fragments,
        Echo echo,
        @Nullable Affinity affinity,
        boolean otherPortsLocal) {
    /**
     * The packet fields that are hashed, in the order listed and as they appear on the wire. If the key includes ports
     * and the protocol has none, {@link #THREE_TUPLE} is used instead.
     */
    public enum FlowKey {
        /** Both addresses, both ports and the protocol. */
        FIVE_TUPLE,
        /** Both addresses and the protocol. */
        THREE_TUPLE,
        /** The client's address. */
        SOURCE,
        /** The client's address and port. */
        SOURCE_PORT
    }

    /** Specifies how ICMP echo requests are handled. */
    public enum Echo {
        /** The request is forwarded to a backend. */
        FORWARD,
        /** The data plane replies. */
        REPLY,
        /** The request is dropped. */
        DROP
    }
}
