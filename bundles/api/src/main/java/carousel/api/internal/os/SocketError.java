package carousel.api.internal.os;

import java.net.InetSocketAddress;

/**
 * An entry in a socket's error queue (ip(7), {@code struct sock_extended_err}).
 *
 * @param origin the source of the error
 * @param errno the error number, for example 111 for ECONNREFUSED
 * @param type the ICMP type, or 0 for other origins
 * @param code the ICMP code, or 0 for other origins
 * @param destination the destination of the failed packet; the port is 0 if the system does not report it
 * @param mtuBytes for EMSGSIZE, the maximum size of an IP packet on the path; otherwise 0
 */
public record SocketError(Origin origin, int errno, int type, int code, InetSocketAddress destination, int mtuBytes) {
    /** The source of an error. */
    public enum Origin {
        /** The local network stack, when the packet was sent. */
        LOCAL,
        /** An ICMP message. A host can also send these to itself, for example when a neighbour does not respond. */
        ICMP,
        /** An ICMPv6 message. */
        ICMP6
    }
}
