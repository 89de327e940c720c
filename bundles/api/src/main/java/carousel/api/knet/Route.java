package carousel.api.knet;

/** How a node sends data to a peer. */
public enum Route {
    /** Over a link to the peer. */
    DIRECT,
    /** Through a third node. */
    RELAYED,
    /** The peer is unreachable. */
    NONE
}
