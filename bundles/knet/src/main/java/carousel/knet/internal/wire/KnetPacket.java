package carousel.knet.internal.wire;

import java.nio.ByteBuffer;

/** Validates and describes knet packets of any type. */
public final class KnetPacket {
    private KnetPacket() {}

    /** Validates the common header and then the fields of the packet's type. */
    public static Verdict validate(ByteBuffer buffer, int at, int length) {
        Verdict verdict = Header.validate(buffer, at, length);
        if (verdict != Verdict.ACCEPTED) {
            return verdict;
        }
        return switch (Header.type(buffer, at)) {
            case Header.TYPE_DATA -> Data.validate(buffer, at, length);
            case Header.TYPE_PING, Header.TYPE_PONG -> Ping.validate(length);
            case Header.TYPE_PMTUD, Header.TYPE_PMTUD_REPLY -> MtuProbe.validate(length);
            default -> Verdict.BAD_TYPE;
        };
    }

    /** Describes a packet, or the reason why it is invalid. */
    public static String describe(ByteBuffer buffer, int at, int length) {
        Verdict verdict = validate(buffer, at, length);
        if (verdict != Verdict.ACCEPTED) {
            return "packet of " + length + " bytes: " + verdict.text();
        }
        return switch (Header.type(buffer, at)) {
            case Header.TYPE_DATA -> Data.describe(buffer, at, length);
            case Header.TYPE_PING, Header.TYPE_PONG -> Ping.describe(buffer, at);
            default -> MtuProbe.describe(buffer, at, length);
        };
    }
}
