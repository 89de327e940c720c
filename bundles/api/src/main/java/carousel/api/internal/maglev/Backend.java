package carousel.api.internal.maglev;

import java.net.InetAddress;

/**
 * A server to which the load balancer forwards packets.
 *
 * @param name the name, unique within the pool
 * @param address the backend's end of the tunnel, or its own address if there is no tunnel
 * @param encapsulation how packets reach the backend
 * @param state the flows that the backend may receive
 * @param port the port to which {@link Encapsulation#NAT} translates the destination port, or 0 to keep that port
 */
public record Backend(String name, InetAddress address, Encapsulation encapsulation, State state, int port) {
    /**
     * The bits of the IPv4 type of service or the IPv6 traffic class that are set in a directly routed packet: the
     * lower three bits of the DSCP. RFC 2474 reserves such code points for local use. A balancer that is also a backend
     * accepts a marked packet instead of balancing it again, which prevents loops.
     */
    public static final int DIRECT_MARK = 0x1c;

    /** Creates a backend without port translation. */
    public Backend(String name, InetAddress address, Encapsulation encapsulation, State state) {
        this(name, address, encapsulation, state, 0);
    }

    /** How packets reach a backend. A tunnel's header follows an outer IP header of the backend's address family. */
    public enum Encapsulation {
        /** GRE: IP protocol 47 with a 4-byte header (RFC 2784). */
        GRE,
        /** IP in IP, without an additional header (RFC 2003, 2473, 4213). */
        IPIP,
        /** GUE variant 1: a UDP header, directly followed by the inner packet. */
        GUE,
        /** GUE variant 0: a UDP header and a GUE header. */
        GUE_HEADER,
        /**
         * Direct routing: the packet is sent to the backend's MAC address, with {@link Backend#DIRECT_MARK} set. The backend
         * must be on a local network, and its address must be of the same family as the virtual address.
         */
        DIRECT,
        /** Destination NAT. A pool must use it for all backends or none; see {@link Pool#isTranslated}. */
        NAT;

        /** Returns whether packets get outer headers, for which the node needs a tunnel address. */
        public boolean isTunnel() {
            return this != DIRECT && this != NAT;
        }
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
