package carousel.api.maglev;

import java.net.InetAddress;

/**
 * A server to which the load balancer forwards packets.
 *
 * @param name the name, unique within the pool
 * @param address the backend's end of the tunnel
 * @param encapsulation the tunnel protocol
 * @param state the flows that the backend may receive
 */
public record Backend(String name, InetAddress address, Encapsulation encapsulation, State state) {
    /** The tunnel protocol. Its header follows an outer IP header of the backend's address family. */
    public enum Encapsulation {
        /** GRE: IP protocol 47 with a 4-byte header (RFC 2784). */
        GRE,
        /** IP in IP, without an additional header (RFC 2003, 2473, 4213). */
        IPIP,
        /** GUE variant 1: a UDP header, directly followed by the inner packet. */
        GUE,
        /** GUE variant 0: a UDP header and a GUE header. */
        GUE_HEADER
    }

    /** Specifies the flows that a backend receives. */
    public enum State {
        /** The backend receives new and existing flows. */
        UP,
        /** The backend receives only existing flows. */
        DRAINING,
        /** The backend receives nothing. Its existing flows move to other backends. */
        DOWN
    }
}
