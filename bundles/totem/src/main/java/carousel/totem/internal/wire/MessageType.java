package carousel.totem.internal.wire;

/** The types of datagrams, in the order of their numbers on the wire (totem-wire 2). */
public enum MessageType {
    /** The regular token, which grants the right to send (ORF: ordering, reliability, flow control). */
    ORF_TOKEN(0),
    /** A totally ordered message. */
    MCAST(1),
    /** Announces an idle ring to other rings. */
    MERGE_DETECT(2),
    /** Proposes a membership, or announces that the sender is leaving. */
    JOIN(3),
    /** Carries the agreed membership around the new ring. */
    COMMIT_TOKEN(4),
    /** Asks the representative to release the held token. */
    HOLD_CANCEL(5);

    private static final MessageType[] ALL = values();

    private final byte number;

    MessageType(int number) {
        this.number = (byte) number;
    }

    public static int count() {
        return ALL.length;
    }

    /** Returns the type with this number, which must be valid. */
    public static MessageType of(byte number) {
        return ALL[number];
    }

    /** Returns the type's number on the wire. */
    public byte number() {
        return number;
    }
}
