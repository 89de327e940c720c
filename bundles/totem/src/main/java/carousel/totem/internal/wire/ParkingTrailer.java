package carousel.totem.internal.wire;

import java.nio.ByteBuffer;

/**
 * The fields with which the members agree to park the token (totem-wire 18). They follow a token that has no retransmit
 * requests. Corosync accepts such a token, but forwards it without the trailer.
 */
public final class ParkingTrailer {
    /** The value of {@link #holder} while no member may park the token. */
    public static final int NO_HOLDER = 0;

    /** Identifies the additional bytes of a token or a hold cancel. It is "PK" in ASCII. */
    static final short MAGIC = 0x4B50;

    private static final int MAGIC_OFFSET = OrfToken.RTR_LIST_OFFSET;
    private static final int WILLING_OFFSET = MAGIC_OFFSET + 2;
    private static final int QUIET_OFFSET = WILLING_OFFSET + 2;
    private static final int HOLDER_OFFSET = QUIET_OFFSET + 2;

    /** Size in bytes of a token with its trailer. */
    public static final int TOKEN_LENGTH = HOLDER_OFFSET + 4;

    private ParkingTrailer() {}

    /** Returns whether a valid token of this length has a trailer. */
    public static boolean isPresent(ByteBuffer token, int at, int length) {
        return length >= TOKEN_LENGTH
                && OrfToken.rtrEntries(token, at) == 0
                && token.getShort(at + MAGIC_OFFSET) == MAGIC;
    }

    public static void put(ByteBuffer token, int at, int willing, int quiet, int holder) {
        token.putShort(at + MAGIC_OFFSET, MAGIC);
        token.putShort(at + WILLING_OFFSET, (short) willing);
        token.putShort(at + QUIET_OFFSET, (short) quiet);
        token.putInt(at + HOLDER_OFFSET, holder);
    }

    /** Returns how many members in a row have forwarded the token with a trailer. */
    public static int willing(ByteBuffer token, int at) {
        return Short.toUnsignedInt(token.getShort(at + WILLING_OFFSET));
    }

    /** Returns how many members in a row have seen this holder and have had no use for the token. */
    public static int quiet(ByteBuffer token, int at) {
        return Short.toUnsignedInt(token.getShort(at + QUIET_OFFSET));
    }

    /** Returns the only member that may park the token, or {@link #NO_HOLDER}. */
    public static int holder(ByteBuffer token, int at) {
        return token.getInt(at + HOLDER_OFFSET);
    }

    static String describe(ByteBuffer token, int at) {
        return " willing " + willing(token, at) + " quiet " + quiet(token, at) + " holder "
                + Integer.toUnsignedString(holder(token, at));
    }
}
