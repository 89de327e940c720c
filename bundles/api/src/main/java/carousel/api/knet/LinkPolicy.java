package carousel.api.knet;

/** Specifies how traffic is distributed over the links to a host ({@code totem.link_mode}; knet-wire 2.7). */
public enum LinkPolicy {
    /** The usable link with the highest priority carries all packets. The lowest link number wins a tie. */
    PASSIVE,
    /** Every usable link carries every packet. */
    ACTIVE,
    /** The usable links carry the messages in turn (round robin). */
    RR
}
