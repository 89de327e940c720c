package carousel.api.internal.maglev;

import java.util.Locale;

/**
 * The reason why the load balancer dropped a client's packet. For packets between cluster nodes, see the unrelated
 * {@link carousel.api.knet.DropReason}.
 */
public enum DropReason {
    /** The IP header is incomplete. */
    SHORT,
    /** The packet is neither IPv4 nor IPv6. */
    BAD_VERSION,
    /** The packet is shorter than its header specifies. */
    TRUNCATED,
    /** The IPv4 header length is less than 20 bytes. */
    BAD_IHL,
    /** The packet's length field is smaller than its header. */
    BAD_LENGTH,
    /** The checksum of the IPv4 header is wrong. */
    IP_CHECKSUM,
    /** No virtual address matches the destination address, port and protocol. */
    NO_VIP,
    /** The pool has no backend for the packet. */
    NO_BACKEND,
    /** The ports or the TCP flags are incomplete. */
    L4_TRUNCATED,
    /** The IP fragment is too short for the TCP header or overlaps it, which can evade filters (RFC 1858, 3128). */
    TINY_FRAGMENT,
    /** The virtual address does not accept fragments. */
    FRAG_DISALLOWED,
    /** Too many fragments of one datagram are queued. */
    FRAG_OVERFLOW,
    /** The first fragment did not arrive in time. */
    FRAG_EXPIRED,
    /** The limit on queued datagrams or bytes is reached. */
    FRAG_LIMIT,
    /** The packet is a fragment of a tunnel packet that is addressed to the balancer. */
    OUTER_FRAGMENT,
    /** The GRE version is not 0. */
    GRE_VERSION,
    /** The GRE header uses source routing. */
    GRE_ROUTING,
    /** The GRE checksum is wrong. */
    GRE_CHECKSUM,
    /** The GRE key is not the expected one. */
    GRE_KEY,
    /** The GRE payload is not IP. */
    GRE_PROTO,
    /** The IP version of the inner packet differs from the one in the tunnel header. */
    INNER_VERSION,
    /** The ICMP error quotes too little of the original packet. */
    ICMP_TRUNCATED,
    /** The ICMP error refers to a packet that was not sent from a virtual address. */
    ICMP_INNER_MISMATCH,
    /** The ICMP error refers to a fragment other than the first. */
    ICMP_INNER_FRAGMENT,
    /** The virtual address drops pings, or this ICMP type is not forwarded. */
    ICMP_POLICY,
    /** The packet has an IPv6 routing header of type 0 (RFC 5095). */
    V6_RH0,
    /** The packet has more than eight IPv6 extension headers. */
    V6_EXT_LIMIT,
    /** The packet is an IPv6 jumbogram. */
    V6_JUMBO,
    /** The packet is too large for the path to the backend, and the client was notified by ICMP. */
    PTB_SENT,
    /** The operating system did not accept the packet for sending. */
    TX_ERROR,
    /**
     * The packet could loop: it is tunnelled twice, or another cluster sent it here as a fallback and this cluster has
     * no backend either.
     */
    LOOP;

    /** Returns the name used in counters and tools, for example {@code no_vip}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
