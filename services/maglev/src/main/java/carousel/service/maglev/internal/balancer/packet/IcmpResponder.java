package carousel.service.maglev.internal.balancer.packet;

import carousel.service.maglev.internal.common.ip.Checksum;
import carousel.service.maglev.internal.common.ip.Flow;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.nio.ByteBuffer;

/** Builds the ICMP messages that the balancer sends to clients from a virtual address. */
public final class IcmpResponder {
    private static final int TIME_TO_LIVE = 64;
    private static final int ICMP_BYTES = 8;
    private static final int CHECKSUM = 2;
    private static final int MAX_V4_BYTES = 576;
    private static final int MAX_V6_BYTES = 1280;
    private static final int FRAGMENTATION_NEEDED = 0x0304_0000;
    private static final int PACKET_TOO_BIG = 0x0200_0000;
    private static final int ECHO_REPLY_V6 = 129;

    private final ByteBuffer message = ByteBuffer.allocate(MAX_V6_BYTES);
    private final RateLimit limit = new RateLimit();

    /** Sends "fragmentation needed" or "packet too big" with the MTU, subject to the rate limit. */
    void tooBig(PacketContext packet, int mtuBytes, PacketSender sender) {
        if (!packet.isTrace && !limit.allows(packet.nowNanos)) {
            return;
        }
        boolean isV6 = packet.flow.isV6;
        int headerBytes = isV6 ? HeaderParser.V6_BYTES : HeaderParser.V4_BYTES;
        int quote = headerBytes + ICMP_BYTES;
        int quoted = Math.min(packet.length(), (isV6 ? MAX_V6_BYTES : MAX_V4_BYTES) - quote);
        message.put(quote, packet.bytes, packet.start, quoted);
        message.putInt(headerBytes, isV6 ? PACKET_TOO_BIG : FRAGMENTATION_NEEDED);
        message.putInt(headerBytes + 4, mtuBytes);
        int end = quote + quoted;
        header(packet.flow, end);
        putChecksum(message, isV6, 0, headerBytes, end);
        sender.send(message, 0, end);
    }

    /** Writes an IP header from the packet's destination to its source. */
    private void header(Flow flow, int end) {
        if (flow.isV6) {
            message.putInt(0, 0x6000_0000);
            message.putInt(
                    4, ((end - HeaderParser.V6_BYTES) << Short.SIZE) | (Protocol.ICMPV6 << Byte.SIZE) | TIME_TO_LIVE);
            message.putLong(8, flow.destinationHigh).putLong(16, flow.destinationLow);
            message.putLong(24, flow.sourceHigh).putLong(32, flow.sourceLow);
            return;
        }
        message.putInt(0, 0x4500_0000 | end);
        message.putInt(4, 0x4000);
        message.putInt(8, (TIME_TO_LIVE << 24) | (Protocol.ICMP << Short.SIZE));
        message.putInt(12, (int) flow.destinationLow).putInt(16, (int) flow.sourceLow);
        message.putShort(10, Checksum.of(Checksum.add(0, message, 0, HeaderParser.V4_BYTES)));
    }

    /** Turns an echo request into its reply in place, and sends it. */
    public void echo(PacketContext packet, PacketSender sender) {
        ByteBuffer bytes = packet.bytes;
        Flow flow = packet.flow;
        int start = packet.start;
        if (flow.isV6) {
            bytes.put(start + 7, (byte) TIME_TO_LIVE);
            bytes.putLong(start + 8, flow.destinationHigh).putLong(start + 16, flow.destinationLow);
            bytes.putLong(start + 24, flow.sourceHigh).putLong(start + 32, flow.sourceLow);
            bytes.put(packet.transport, (byte) ECHO_REPLY_V6);
        } else {
            bytes.put(start + 8, (byte) TIME_TO_LIVE);
            bytes.putInt(start + 12, (int) flow.destinationLow).putInt(start + 16, (int) flow.sourceLow);
            Checksum.updateHeader(bytes, start);
            bytes.put(packet.transport, (byte) 0);
        }
        putChecksum(bytes, flow.isV6, start, packet.transport, packet.end);
        sender.send(bytes, start, packet.end);
    }

    /** Writes the ICMP checksum. For IPv6 it also covers the addresses, length and protocol. */
    private static void putChecksum(ByteBuffer bytes, boolean isV6, int ip, int icmp, int end) {
        bytes.putShort(icmp + CHECKSUM, (short) 0);
        long sum = isV6 ? Checksum.add(end - icmp + Protocol.ICMPV6, bytes, ip + 8, ip + HeaderParser.V6_BYTES) : 0;
        bytes.putShort(icmp + CHECKSUM, Checksum.of(Checksum.add(sum, bytes, icmp, end)));
    }
}
