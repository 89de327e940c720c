package carousel.totem.internal.wire;

import carousel.api.totem.RingId;
import java.nio.ByteBuffer;

/** The datagram that asks the representative of an idle ring to release the token (totem-wire 9). */
public final class HoldCancel {
    public static final int RING_OFFSET = 13;
    public static final int LENGTH = 25;

    private HoldCancel() {}

    public static ValidationResult validate(ByteBuffer buffer, int at, int length) {
        return length < LENGTH ? ValidationResult.TRUNCATED : ValidationResult.ACCEPTED;
    }

    public static void put(ByteBuffer buffer, int at, int nodeId, RingId ringId) {
        Header.put(buffer, at, MessageType.HOLD_CANCEL, (byte) 0, nodeId, 0);
        RingIdField.put(buffer, at + RING_OFFSET, ringId);
    }

    public static String describe(ByteBuffer buffer, int at) {
        return "hold cancel ring " + RingIdField.describe(buffer, at + RING_OFFSET) + " from "
                + Integer.toUnsignedString(Header.nodeId(buffer, at));
    }
}
