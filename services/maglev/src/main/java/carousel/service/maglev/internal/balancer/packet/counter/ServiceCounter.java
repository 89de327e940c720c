package carousel.service.maglev.internal.balancer.packet.counter;

/** The event counters of a virtual address. {@link TrafficCounters} counts its packets and bytes. */
public enum ServiceCounter {
    NEW_FLOWS,
    CONN_HIT,
    CONN_MISS,
    CONN_FULL,
    CONN_EXPIRED,
    FLOOD_BYPASS,
    FRAG_FIRST,
    FRAG_LATER,
    FRAG_REDIRECT,
    FRAG_BUFFERED,
    FRAG_EXPIRED,
    ICMP_ERROR_ROUTED,
    ICMP_ERROR_UNMATCHED,
    PTB_SENT
}
