package carousel.knet.internal.wire;

import java.nio.ByteBuffer;

/** Validates and describes knet packets of any type. */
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
            case Header.TYPE_PING -> Ping.validate(length);
            case Header.TYPE_PONG -> Ping.validatePong(length);
            case Header.TYPE_PMTUD, Header.TYPE_PMTUD_REPLY -> MtuProbe.validate(length);
            case Header.TYPE_RELAY -> Relay.validate(buffer, at, length);
            case Header.TYPE_REPORT -> Report.validate(buffer, at, length);
            case Header.TYPE_CLOSING -> length == Closing.LENGTH ? PacketCheck.ACCEPTED : PacketCheck.BAD_TYPE;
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
            case Header.TYPE_RELAY ->
                "relayed to " + Relay.target(buffer, at) + ": "
                        + describe(buffer, at + Relay.HEADER_BYTES, length - Relay.HEADER_BYTES);
            case Header.TYPE_REPORT -> "report from " + Header.node(buffer, at) + " length " + length;
            case Header.TYPE_CLOSING ->
                "closing from " + Header.node(buffer, at) + " link " + Header.linkNumber(buffer, at);
            default -> MtuProbe.describe(buffer, at, length);
        };
    }
}
