package carousel.api.node;

/**
 * A summary of a Totem datagram that a node sent or received. It contains no application data.
 *
 * @param epochMicros the time of the event on the node's wall clock
 * @param sent true if the datagram was sent, false if it was received
 * @param peerNodeId the sender or the recipient, or 0 if the datagram was sent to all nodes
 * @param kind the type of the datagram
 * @param text a description that is identical on the sender and the receivers, for example {@code join {1 2 3} failed
 *     {3}}
 */
public record RingDatagram(long epochMicros, boolean sent, int peerNodeId, Kind kind, String text) {
    /** The types of datagram that take part in a membership change. */
    public enum Kind {
        /** The regular token. */
        TOKEN,
        /** A message from the previous ring that is resent during recovery. */
        RECOVERY,
        /** A probe that detects other rings. */
        MERGE_DETECT,
        /** A join message, in which a node proposes the members or announces that it is leaving. */
        JOIN,
        /** The commit token. */
        COMMIT
    }
}
