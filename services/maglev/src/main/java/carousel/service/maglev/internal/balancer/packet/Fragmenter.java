package carousel.service.maglev.internal.balancer.packet;

import carousel.service.maglev.internal.common.ip.Checksum;
import java.nio.ByteBuffer;

/**
 * Splits a client's oversized packet into IP fragments. The client's packet is split rather than the tunnel packet,
 * because other balancers do not reassemble tunnel packets, and direct routing has none. Not thread-safe.
 */
final class Fragmenter {
    private static final int UNIT_BYTES = 8;
    private static final int MORE_FRAGMENTS_V4 = 0x2000;
    private static final int OFFSET_MASK_V4 = 0x1fff;
    private static final int MORE_FRAGMENTS_V6 = 1;
    private static final int MAX_DATAGRAM_BYTES = 0xffff;

    /** The first fragment must hold this much of the transport header, or a receiver may drop it (RFC 1858, 7112). */
    private static final int TRANSPORT_BYTES = 20;

    private final PacketContext piece = new PacketContext();
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /**
     * Returns whether the packet may be split into fragments of at most this length. An IPv6 packet may only if its
     * sender has fragmented it already.
     */
    static boolean canSplit(PacketContext packet, int maxBytes) {
        boolean isAllowed = packet.flow.isV6 ? packet.isFragment : !packet.dontFragment;
        return isAllowed
                && packet.transport - packet.start + TRANSPORT_BYTES + UNIT_BYTES <= maxBytes
                && offsetBytes(packet) + packet.end - payload(packet) <= MAX_DATAGRAM_BYTES;
    }

    /** Returns where the data begins that the fragments divide among them. */
    static int payload(PacketContext packet) {
        return packet.flow.isV6 ? packet.fragmentHeader + UNIT_BYTES : packet.transport;
    }

    /** Returns the offset of the field with the fragment's position and flags. */
    private static int position(PacketContext packet) {
        return packet.flow.isV6 ? packet.fragmentHeader + 2 : packet.start + 6;
    }

    private static int offsetBytes(PacketContext packet) {
        int field = packet.bytes.getShort(position(packet)) & 0xffff;
        return packet.flow.isV6 ? field & -UNIT_BYTES : (field & OFFSET_MASK_V4) * UNIT_BYTES;
    }

    /** Returns the number of payload bytes in each fragment but the last. */
    static int stepBytes(PacketContext packet, int maxBytes) {
        return (maxBytes - (payload(packet) - packet.start)) & -UNIT_BYTES;
    }

    /** Returns the fragment with the payload between two offsets of the packet's buffer. The result is reused. */
    PacketContext fragment(PacketContext packet, int from, int to) {
        boolean isV6 = packet.flow.isV6;
        int payload = payload(packet);
        // Only the first IPv4 fragment keeps the options. Reassembly takes the header from that one.
        int headerBytes = isV6 || from == payload ? payload - packet.start : HeaderParser.V4_BYTES;
        int start = Encapsulator.HEADROOM;
        int end = start + headerBytes + to - from;
        if (buffer.capacity() < end) {
            buffer = ByteBuffer.allocate(end);
        }
        buffer.put(start, packet.bytes, packet.start, headerBytes);
        buffer.put(start + headerBytes, packet.bytes, from, to - from);

        int moreFlag = isV6 ? MORE_FRAGMENTS_V6 : MORE_FRAGMENTS_V4;
        int more = to < packet.end ? moreFlag : packet.bytes.getShort(position(packet)) & moreFlag;
        int offsetBytes = offsetBytes(packet) + from - payload;
        buffer.putShort(start + position(packet) - packet.start, (short)
                (more | (isV6 ? offsetBytes : offsetBytes / UNIT_BYTES)));
        if (isV6) {
            buffer.putShort(start + 4, (short) (end - start - HeaderParser.V6_BYTES));
        } else {
            buffer.put(start, (byte) (0x40 | (headerBytes / Integer.BYTES)));
            buffer.putShort(start + 2, (short) (end - start));
            Checksum.updateHeader(buffer, start);
        }
        piece.reset(buffer, start, end, packet.nowNanos);
        piece.flow.isV6 = isV6;
        piece.hash = packet.hash;
        piece.trafficClass = packet.trafficClass;
        piece.dontFragment = packet.dontFragment;
        piece.isFragment = true;
        return piece;
    }
}
