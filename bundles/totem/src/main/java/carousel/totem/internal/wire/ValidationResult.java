package carousel.totem.internal.wire;

/** The result of validating a datagram (totem-wire 2). */
public enum ValidationResult {
    ACCEPTED("accepted"),
    /** Shorter than the common header. */
    TOO_SHORT("is too short"),
    /** The sender uses a different byte order (totem-wire 13). */
    SWAPPED_BYTE_ORDER("is from a node with a different byte order"),
    /** Not a Corosync 3 datagram. */
    BAD_MAGIC("has bad magic number"),
    BAD_VERSION("has unsupported version"),
    BAD_TYPE("has wrong type"),
    /** The datagram is too short for the fields of its type or for the list sizes that it declares. */
    TRUNCATED("is too short for its message type or for the lists that it declares"),
    /** Longer than the receiver's buffer. */
    TOO_LONG("is too long"),
    TOO_MANY_ENTRIES("has too many list entries"),
    /** Contains a value or list that no correct member would send. */
    INCONSISTENT("has inconsistent fields"),
    /** The datagram is addressed to another node (protocol rule N-2). */
    NOT_FOR_US("is for another node"),
    /** Received from a different node than the sender that it names (simulator scenario 64). */
    WRONG_SENDER("claims to be from a different node than the one that sent it"),
    /** Carries this node's id, although this node did not send it (simulator scenario 7). */
    OWN_ID("comes from another node that uses this node's id"),
    /** The packing header does not match the packet's contents (totem-wire 10). */
    BAD_PACKET("has a header that does not match the messages packed into it"),
    /** A packed message names no group that this node knows (totem-wire 11). */
    FOREIGN_GROUP("is for an unknown message group");

    private final String text;

    ValidationResult(String text) {
        this.text = text;
    }

    /** Returns the problem as a phrase that completes a sentence about the datagram, such as "is too short". */
    public String text() {
        return text;
    }
}
