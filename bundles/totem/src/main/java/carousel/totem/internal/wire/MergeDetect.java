package carousel.totem.internal.wire;

import carousel.api.totem.RingId;
import java.nio.ByteBuffer;

/** The datagram with which an idle ring announces itself to other rings (totem-wire 6). */
public final class MergeDetect {
    /** Offset of the sender's node id. */
    public static final int SYSTEM_FROM_OFFSET = 13;
    /** Offset of the sender's ring id. */
    public static final int RING_OFFSET = 17;

    public static final int LENGTH = 29;

    private MergeDetect() {}

    public static ValidationResult validate(ByteBuffer buffer, int at, int length) {
        return length < LENGTH ? ValidationResult.TRUNCATED : ValidationResult.ACCEPTED;
    }

    public static void put(ByteBuffer buffer, int at, int nodeId, RingId ringId) {
        Header.put(buffer, at, MessageType.MERGE_DETECT, (byte) 0, nodeId, 0);
        buffer.putInt(at + SYSTEM_FROM_OFFSET, nodeId);
        RingIdField.put(buffer, at + RING_OFFSET, ringId);
    }

    /** Returns the sender. */
    public static int systemFrom(ByteBuffer buffer, int at) {
        return buffer.getInt(at + SYSTEM_FROM_OFFSET);
    }

    public static String describe(ByteBuffer buffer, int at) {
        return "merge detect ring " + RingIdField.describe(buffer, at + RING_OFFSET) + " from "
                + Integer.toUnsignedString(systemFrom(buffer, at));
    }
}
