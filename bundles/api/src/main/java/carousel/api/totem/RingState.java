package carousel.api.totem;

/** The state of a ring member (totem-protocol 2). */
public enum RingState {
    /** The token is circulating, or no ring has formed yet. */
    OPERATIONAL,
    /** The nodes are agreeing on the new membership. */
    GATHER,
    /** The members are committing to the new ring. */
    COMMIT,
    /** The members are exchanging missing messages from the old ring. */
    RECOVERY
}
