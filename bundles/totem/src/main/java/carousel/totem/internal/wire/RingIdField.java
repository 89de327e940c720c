package carousel.totem.internal.wire;

import carousel.api.totem.RingId;
import java.nio.ByteBuffer;

/** A ring id inside a datagram (totem-wire 3). */
public final class RingIdField {
    public static final int REPRESENTATIVE_OFFSET = 0;
    public static final int SEQUENCE_OFFSET = 4;
    public static final int LENGTH = 12;

    private RingIdField() {}

    public static int representative(ByteBuffer buffer, int at) {
        return buffer.getInt(at + REPRESENTATIVE_OFFSET);
    }

    public static long sequence(ByteBuffer buffer, int at) {
        return buffer.getLong(at + SEQUENCE_OFFSET);
    }

    /** Reads a ring id. This allocates an object, so do not call it for every packet. */
    public static RingId get(ByteBuffer buffer, int at) {
        return new RingId(representative(buffer, at), sequence(buffer, at));
    }

    public static void put(ByteBuffer buffer, int at, RingId ringId) {
        buffer.putInt(at + REPRESENTATIVE_OFFSET, ringId.representative());
        buffer.putLong(at + SEQUENCE_OFFSET, ringId.sequence());
    }

    public static boolean matches(ByteBuffer buffer, int at, RingId ringId) {
        return representative(buffer, at) == ringId.representative() && sequence(buffer, at) == ringId.sequence();
    }

    /** Formats a ring id as Corosync prints it. */
    public static String describe(ByteBuffer buffer, int at) {
        return Integer.toHexString(representative(buffer, at)) + "." + Long.toHexString(sequence(buffer, at));
    }
}
