package carousel.knet.internal.wire;

/** The result of validating a packet (knet-wire 1 and 3.5). */
public enum PacketCheck {
    /** Well formed. */
    ACCEPTED("accepted"),
    /** Shorter than any packet. */
    TOO_SHORT("shorter than 7 bytes"),
    /** Another version of the protocol. */
    BAD_VERSION("version is not 1"),
    /** An unknown packet type. */
    BAD_TYPE("unknown type"),
    /**
     * A data packet with no payload. Such a packet makes a Corosync node stop reading, because libknet reports it as an
     * error (knet-wire 10.7).
     */
    NO_DATA("no user data"),
    /** A message with more fragments than libknet 1.35 and later accept. */
    TOO_MANY_FRAGMENTS("more than 254 fragments"),
    /** A fragment number that is out of range. */
    BAD_FRAGMENT_NUMBER("the fragment number is 0 or exceeds the fragment count"),
    /** A ping or pong with the wrong length. */
    BAD_PING_LENGTH("a ping or pong that is not exactly 26 bytes long"),
    /** A path MTU probe or reply that is too short to contain the size field. */
    TRUNCATED_PROBE("a path MTU packet shorter than 9 bytes"),
    /** A relayed packet that is too long, or contains a packet that cannot be relayed. */
    BAD_RELAY("a relayed packet with an invalid length or content"),
    /** A peer's connectivity report that has a wrong length or an unknown code. */
    BAD_REPORT("a connectivity report with an invalid length or value"),
    /** A fragment whose fragment count differs from that of earlier fragments. */
    OTHER_FRAGMENT_COUNT("fragments of one message state different fragment counts"),
    /** A fragment, other than the last, whose size differs from that of earlier fragments. */
    OTHER_FRAGMENT_SIZE("fragments differ in size"),
    /** A fragment that makes the message exceed the maximum length. */
    TOO_LONG("the fragments add up to more than the maximum message size");

    private final String description;

    PacketCheck(String description) {
        this.description = description;
    }

    /** Returns a short description of the problem. It is a constant, so bad packets cause no allocation. */
    public String description() {
        return description;
    }
}
