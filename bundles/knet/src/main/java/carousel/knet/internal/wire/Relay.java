package carousel.knet.internal.wire;

import java.nio.ByteBuffer;

/**
 * A packet that travels through a third node (knet-connectivity 2.2). The common header names the sender of this hop,
 * and the header of the inner packet names the origin.
 *
 * <pre>
 * 6 target (2) | 8 a data packet, ping, pong or report
 * </pre>
 */
public final class Relay {
    /**
     * Length of the relay header. The MTU calculation leaves 12 bytes unused in a data packet, so adding this header
     * never makes a packet exceed the MTU.
     */
    public static final int HEADER_BYTES = 8;

    /** Maximum length of a relayed packet. Every IP network carries this size. */
    public static final int MAX_BYTES = 508;

    private static final int TARGET_OFFSET = 6;

    private Relay() {}

    public static void put(ByteBuffer buffer, int at, int node, int target) {
        Header.put(buffer, at, Header.TYPE_RELAY, node);
        buffer.putShort(at + TARGET_OFFSET, (short) target);
    }

    /** Returns the node for which the inner packet is intended. */
    public static int target(ByteBuffer buffer, int at) {
        return Header.unsignedShort(buffer, at + TARGET_OFFSET);
    }

    /** Validates the length and the inner packet. */
    public static PacketCheck validate(ByteBuffer buffer, int at, int length) {
        int inner = at + HEADER_BYTES;
        int innerLength = length - HEADER_BYTES;
        if (length > MAX_BYTES || Header.validate(buffer, inner, innerLength) != PacketCheck.ACCEPTED) {
            return PacketCheck.BAD_RELAY;
        }
        return switch (Header.type(buffer, inner)) {
            case Header.TYPE_DATA -> Data.validate(buffer, inner, innerLength);
            case Header.TYPE_PING -> Ping.validate(innerLength);
            case Header.TYPE_PONG -> Ping.validatePong(innerLength);
            case Header.TYPE_REPORT -> Report.validate(buffer, inner, innerLength);
            default -> PacketCheck.BAD_RELAY;
        };
    }
}
