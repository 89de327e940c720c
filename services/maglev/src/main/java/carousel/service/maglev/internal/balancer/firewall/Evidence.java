package carousel.service.maglev.internal.balancer.firewall;

/** The firewall's known treatment of some packets, from best to worst. */
public enum Evidence {
    /** Nothing suggests that the firewall drops them. */
    NONE,
    /**
     * The firewall drops either the node's probes or the packets of clients. Rules that select by interface or by source
     * address can do so on purpose.
     */
    DOUBTFUL,
    /** The firewall drops both. */
    FILTERED
}
