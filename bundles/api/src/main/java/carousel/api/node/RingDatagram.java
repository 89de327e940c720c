package carousel.api.node;

/**
 * A datagram of the ring that a node sent or received, without what applications put into it.
 *
 * @param epochMicros when, by the clock of the node's machine
 * @param sent false for one that was received
 * @param peerNodeId who it came from or went to; 0 when it went to all
 * @param kind what it is for
 * @param text what it says, in the same words at its sender and its receivers: {@code join {1 2 3} failed {3}}
 */
public record RingDatagram(long epochMicros, boolean sent, int peerNodeId, Kind kind, String text) {
    /** The datagrams that have a part in a change of membership. */
    public enum Kind {
        /** The token. */
        TOKEN,
        /** A message of the ring before, sent again during recovery. */
        RECOVERY,
        /** A search for other rings. */
        MERGE_DETECT,
        /** Whom a node proposes as members, or that it leaves. */
        JOIN,
        /** The commit token. */
        COMMIT
    }
}
