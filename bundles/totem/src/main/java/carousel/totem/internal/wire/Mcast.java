package carousel.totem.internal.wire;

import carousel.api.totem.RingId;
import java.nio.ByteBuffer;

/** The header of a totally ordered message (totem-wire 5). */
public final class Mcast {
    /** Offset of the id of the member that sent the message. */
    public static final int SYSTEM_FROM_OFFSET = 13;

    public static final int SEQ_OFFSET = 17;
    /** Offset of the sender's own message counter. */
    public static final int THIS_SEQNO_OFFSET = 21;

    public static final int RING_OFFSET = 25;
    /** Offset of a field that is never set. */
    public static final int NODE_ID_OFFSET = 37;

    public static final int GUARANTEE_OFFSET = 41;
    /** Size of the header in bytes. The payload follows it. */
    public static final int LENGTH = 45;

    private Mcast() {}

    public static ValidationResult validate(ByteBuffer buffer, int at, int length) {
        return length < LENGTH ? ValidationResult.TRUNCATED : ValidationResult.ACCEPTED;
    }

    public static void put(
            ByteBuffer buffer, int at, byte encapsulated, int systemFrom, int seq, int thisSeqno, RingId ringId) {
        Header.put(buffer, at, MessageType.MCAST, encapsulated, systemFrom, 0);
        buffer.putInt(at + SYSTEM_FROM_OFFSET, systemFrom);
        buffer.putInt(at + SEQ_OFFSET, seq);
        buffer.putInt(at + THIS_SEQNO_OFFSET, thisSeqno);
        RingIdField.put(buffer, at + RING_OFFSET, ringId);
        buffer.putInt(at + NODE_ID_OFFSET, 0);
        buffer.putInt(at + GUARANTEE_OFFSET, 0);
    }

    /** Returns the id of the member that sent the message. */
    public static int systemFrom(ByteBuffer buffer, int at) {
        return buffer.getInt(at + SYSTEM_FROM_OFFSET);
    }

    /** Returns the message's position in the ring's total order. */
    public static int seq(ByteBuffer buffer, int at) {
        return buffer.getInt(at + SEQ_OFFSET);
    }

    /** Returns the originator's message counter, which runs across all rings. */
    public static int thisSeqno(ByteBuffer buffer, int at) {
        return buffer.getInt(at + THIS_SEQNO_OFFSET);
    }

    /** Returns the requested guarantee: 0 for agreed, 1 for safe. It does not affect delivery. */
    public static int guarantee(ByteBuffer buffer, int at) {
        return buffer.getInt(at + GUARANTEE_OFFSET);
    }

    public static String describe(ByteBuffer buffer, int at, int length) {
        return (Header.encapsulated(buffer, at) == Header.ENCAPSULATED ? "encapsulated mcast ring " : "mcast ring ")
                + RingIdField.describe(buffer, at + RING_OFFSET) + " from "
                + Integer.toUnsignedString(systemFrom(buffer, at))
                + " seq " + Integer.toUnsignedString(seq(buffer, at)) + " payload " + (length - LENGTH);
    }
}
