package carousel.api.knet;

/** The software of a peer, as shown by its pings. */
public enum PeerKind {
    /** No ping of the peer has arrived yet. */
    UNKNOWN,
    /** A Corosync daemon. */
    COROSYNC,
    /**
     * A Carousel node that sends no connectivity reports, because it runs release 0.2.0 or older or uses Corosync's
     * failure detection timing.
     */
    OLDER_CAROUSEL,
    /** A Carousel node that sends reports. */
    CAROUSEL
}
