package carousel.service.maglev.internal.balancer.packet.counter;

/** The event counters of a backend. {@link TrafficCounters} counts its packets and bytes. */
public enum TargetCounter {
    NEW_FLOWS,
    /** The number of ICMP messages that reported the backend as unreachable. */
    PASSIVE_SIGNALS
}
