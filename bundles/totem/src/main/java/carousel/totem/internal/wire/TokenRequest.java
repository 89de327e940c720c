package carousel.totem.internal.wire;

import carousel.api.totem.RingId;
import java.nio.ByteBuffer;

/** A {@link HoldCancel} with additional fields, which asks for a token that may be parked (totem-wire 18). */
public final class TokenRequest {
    private static final int MAGIC_OFFSET = HoldCancel.LENGTH;
    private static final int TOKEN_SEQ_OFFSET = MAGIC_OFFSET + 2;
    private static final int REPEATED_OFFSET = TOKEN_SEQ_OFFSET + 4;

    public static final int LENGTH = REPEATED_OFFSET + 1;

    private TokenRequest() {}

    /** Returns whether a valid hold cancel of this length is a token request. */
    public static boolean isPresent(ByteBuffer holdCancel, int at, int length) {
        return length >= LENGTH && holdCancel.getShort(at + MAGIC_OFFSET) == ParkingTrailer.MAGIC;
    }

    public static void put(ByteBuffer buffer, int at, int nodeId, RingId ringId, int tokenSeq, boolean isRepeated) {
        HoldCancel.put(buffer, at, nodeId, ringId);
        buffer.putShort(at + MAGIC_OFFSET, ParkingTrailer.MAGIC);
        buffer.putInt(at + TOKEN_SEQ_OFFSET, tokenSeq);
        buffer.put(at + REPEATED_OFFSET, (byte) (isRepeated ? 1 : 0));
    }

    /** Returns the hop counter of the last token that the sender forwarded. It shows whether the request is stale. */
    public static int tokenSeq(ByteBuffer buffer, int at) {
        return buffer.getInt(at + TOKEN_SEQ_OFFSET);
    }

    /** Returns whether the request went to all members because the token is overdue. */
    public static boolean isRepeated(ByteBuffer buffer, int at) {
        return buffer.get(at + REPEATED_OFFSET) != 0;
    }

    static String describe(ByteBuffer buffer, int at) {
        return " after token_seq " + Integer.toUnsignedString(tokenSeq(buffer, at))
                + (isRepeated(buffer, at) ? " repeated" : "");
    }
}
