package carousel.api.knet;

/** The software of a peer, as shown by its pings. */
public enum PeerKind {
    /** No ping of the peer has arrived yet. */
    UNKNOWN,
    /** A Corosync daemon. */
    COROSYNC,
    /** A Carousel node that sends no connectivity reports, because it uses Corosync's failure detection. */
    CAROUSEL_WITHOUT_REPORTS,
    /** A Carousel node that sends reports. */
    CAROUSEL
}
