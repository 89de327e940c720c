package carousel.knet.internal.wire;

import java.nio.ByteBuffer;

/**
 * The header that every packet begins with (knet-wire 1.2).
 *
 * <pre>
 * 0 version | 1 type | 2 node (2) | 4 pad1, the highest version in newer libknet | 5 pad2
 * </pre>
 *
 * <p>If the highest bit of the type is set, the link number follows the header.
 */
public final class Header {
    /** The only protocol version. */
    public static final int VERSION = 1;

    /** User data. */
    public static final int TYPE_DATA = 0x00;
    /** A packet that travels through a third node. Only Carousel knows this type (knet-connectivity 2). */
    public static final int TYPE_RELAY = 0x10;

    /** A node's measurements of its peers. Only Carousel knows this type. */
    public static final int TYPE_REPORT = 0x11;

    /** The announcement that a link is being closed. Only Carousel knows this type. */
    public static final int TYPE_CLOSING = 0x90;

    /** A heartbeat. */
    public static final int TYPE_PING = 0x81;
    /** The response to a heartbeat. */
    public static final int TYPE_PONG = 0x82;
    /** A probe of the path MTU. */
    public static final int TYPE_PMTUD = 0x83;
    /** The response to a probe of the path MTU. */
    public static final int TYPE_PMTUD_REPLY = 0x84;

    public static final int VERSION_OFFSET = 0;
    public static final int TYPE_OFFSET = 1;
    /** Offset of the sender's node id. */
    public static final int NODE_OFFSET = 2;
    /** Offset of the first padding byte. Newer libknet stores its highest protocol version there. */
    public static final int PAD1_OFFSET = 4;

    public static final int PAD2_OFFSET = 5;
    /** Offset of the link number, in packets that carry one. */
    public static final int LINK_OFFSET = 6;

    /** Length of the longest header. MTU calculations subtract it for every packet type (knet-wire 1.7). */
    public static final int MAX_BYTES = 26;

    private static final int LINK_TYPE_BIT = 0x80;
    private static final int MIN_PACKET_BYTES = 7;

    private Header() {}

    /** Validates only the common header. */
    public static PacketCheck validate(ByteBuffer buffer, int at, int length) {
        if (length < MIN_PACKET_BYTES) {
            return PacketCheck.TOO_SHORT;
        }
        return version(buffer, at) == VERSION ? PacketCheck.ACCEPTED : PacketCheck.BAD_VERSION;
    }

    /** Writes the whole header. */
    static void put(ByteBuffer buffer, int at, int type, int node) {
        buffer.put(at + VERSION_OFFSET, (byte) VERSION);
        buffer.put(at + TYPE_OFFSET, (byte) type);
        buffer.putShort(at + NODE_OFFSET, (short) node);
        buffer.put(at + PAD1_OFFSET, (byte) 0);
        buffer.put(at + PAD2_OFFSET, (byte) 0);
    }

    /** Turns a request into its response in place. Only the type and the node change (knet-wire 1.4, 1.5). */
    public static void convertToResponse(ByteBuffer buffer, int at, int type, int node) {
        buffer.put(at + TYPE_OFFSET, (byte) type);
        buffer.putShort(at + NODE_OFFSET, (short) node);
    }

    public static int version(ByteBuffer buffer, int at) {
        return unsignedByte(buffer, at + VERSION_OFFSET);
    }

    /** Returns the type, which is one of the {@code TYPE_} constants if the packet is well formed. */
    public static int type(ByteBuffer buffer, int at) {
        return unsignedByte(buffer, at + TYPE_OFFSET);
    }

    /** Returns the sender's node id. */
    public static int node(ByteBuffer buffer, int at) {
        return unsignedShort(buffer, at + NODE_OFFSET);
    }

    /** Returns whether the packet is a control packet, which carries a link number. */
    public static boolean hasLinkNumber(ByteBuffer buffer, int at) {
        return (type(buffer, at) & LINK_TYPE_BIT) != 0;
    }

    /** Returns the link number of a control packet. */
    public static int linkNumber(ByteBuffer buffer, int at) {
        return unsignedByte(buffer, at + LINK_OFFSET);
    }

    static int unsignedByte(ByteBuffer buffer, int at) {
        return buffer.get(at) & 0xff;
    }

    static int unsignedShort(ByteBuffer buffer, int at) {
        return buffer.getShort(at) & 0xffff;
    }
}
