package carousel.api.knet;

/** The state of one link to one peer, as measured by pings. */
public enum PathState {
    /** The peer responds. */
    UP,
    /** The peer's pings arrive, but it does not respond: packets to the peer are lost. */
    RECEIVE_ONLY,
    /** Nothing arrives from the peer. */
    SILENT,
    /** The link is disabled or has no transport on the node that reports. */
    DISABLED
}
