package carousel.knet.internal.wire;

import java.nio.ByteBuffer;

/** Validates and describes knet packets of any type that libknet knows. */
public final class KnetPacket {
    private KnetPacket() {}

    /** Validates the common header and then the fields of the packet's type. */
    public static PacketCheck validate(ByteBuffer buffer, int at, int length) {
        PacketCheck check = Header.validate(buffer, at, length);
        if (check != PacketCheck.ACCEPTED) {
            return check;
        }
        return switch (Header.type(buffer, at)) {
            case Header.TYPE_DATA -> Data.validate(buffer, at, length);
            case Header.TYPE_PING, Header.TYPE_PONG -> Ping.validate(length);
            case Header.TYPE_PMTUD, Header.TYPE_PMTUD_REPLY -> MtuProbe.validate(length);
            default -> PacketCheck.BAD_TYPE;
        };
    }

    /** Describes a packet, or the reason why it is invalid. */
    public static String describe(ByteBuffer buffer, int at, int length) {
        PacketCheck check = validate(buffer, at, length);
        if (check != PacketCheck.ACCEPTED) {
            return "packet of " + length + " bytes: " + check.description();
        }
        return switch (Header.type(buffer, at)) {
            case Header.TYPE_DATA -> Data.describe(buffer, at, length);
            case Header.TYPE_PING, Header.TYPE_PONG -> Ping.describe(buffer, at);
            default -> MtuProbe.describe(buffer, at, length);
        };
    }
}
