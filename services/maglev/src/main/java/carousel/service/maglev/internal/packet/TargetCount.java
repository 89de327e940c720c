package carousel.service.maglev.internal.packet;

/** The event counters of a backend. {@link Traffic} counts its packets and bytes. */
enum TargetCount {
    NEW_FLOWS,
    /** ICMP messages that reported the backend unreachable. */
    PASSIVE_SIGNALS
}
