package carousel.service.maglev.internal.balancer.packet;

import carousel.api.internal.maglev.DropReason;
import carousel.service.maglev.internal.common.ip.Checksum;
import carousel.service.maglev.internal.common.ip.Flow;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Parses the IP header and enough of the transport header to identify the flow. Trims any bytes after the packet. */
public final class HeaderParser {
    static final int V4_BYTES = 20;
    static final int V6_BYTES = 40;

    private static final int MIN_TCP_BYTES = 14;
    private static final int MIN_FIRST_TCP_BYTES = 20;
    private static final int PORTS_BYTES = 4;
    private static final int MAX_EXTENSIONS = 8;

    private HeaderParser() {}

    /**
     * Parses the packet between start and end. Returns null for a valid packet or fragment, otherwise the drop reason.
     */
    public static @Nullable DropReason read(PacketContext packet) {
        if (packet.length() < 1) {
            return DropReason.SHORT;
        }
        packet.isFragment = false;
        packet.tcpFlags = 0;
        packet.flow.noPorts();
        return switch (packet.bytes.get(packet.start) >> 4 & 0xf) {
            case 4 -> readV4(packet);
            case 6 -> readV6(packet);
            default -> DropReason.BAD_VERSION;
        };
    }

    private static @Nullable DropReason readV4(PacketContext packet) {
        ByteBuffer bytes = packet.bytes;
        int start = packet.start;
        if (packet.length() < V4_BYTES) {
            return DropReason.SHORT;
        }
        long front = bytes.getLong(start);
        int first = (int) (front >>> Integer.SIZE);
        int headerBytes = (first >>> 24 & 0xf) * Integer.BYTES;
        int totalBytes = first & 0xffff;
        if (headerBytes < V4_BYTES) {
            return DropReason.BAD_IHL;
        }
        if (totalBytes < headerBytes) {
            return DropReason.BAD_LENGTH;
        }
        if (totalBytes > packet.length()) {
            return DropReason.TRUNCATED;
        }
        int third = bytes.getInt(start + 8);
        long addresses = bytes.getLong(start + 12);
        long sum = Checksum.halves(front) + Integer.toUnsignedLong(third) + Checksum.halves(addresses);
        if (headerBytes > V4_BYTES) {
            sum = Checksum.add(sum, bytes, start + V4_BYTES, start + headerBytes);
        }
        if (Checksum.fold(sum) != 0xffff) {
            return DropReason.IP_CHECKSUM;
        }
        packet.end = start + totalBytes;
        packet.transport = start + headerBytes;
        packet.trafficClass = first >>> Short.SIZE & 0xff;
        int second = (int) front;
        packet.dontFragment = (second & 0x4000) != 0;
        packet.identification = second >>> Short.SIZE;
        Flow flow = packet.flow;
        flow.isV6 = false;
        flow.protocol = third >>> Short.SIZE & 0xff;
        flow.sourceHigh = 0;
        flow.sourceLow = addresses >>> Integer.SIZE;
        flow.destinationHigh = 0;
        flow.destinationLow = addresses & 0xffff_ffffL;
        if ((second & 0x3fff) == 0) {
            return readTransport(packet);
        }
        return fragment(packet, second & 0x1fff);
    }

    private static @Nullable DropReason readV6(PacketContext packet) {
        ByteBuffer bytes = packet.bytes;
        int start = packet.start;
        if (packet.length() < V6_BYTES) {
            return DropReason.SHORT;
        }
        int payloadBytes = bytes.getShort(start + 4) & 0xffff;
        int next = bytes.get(start + 6) & 0xff;
        if (payloadBytes == 0 && next == Protocol.HOP_BY_HOP) {
            return DropReason.V6_JUMBO;
        }
        if (V6_BYTES + payloadBytes > packet.length()) {
            return DropReason.TRUNCATED;
        }
        packet.end = start + V6_BYTES + payloadBytes;
        packet.transport = start + V6_BYTES;
        packet.trafficClass = bytes.getShort(start) >>> 4 & 0xff;
        packet.dontFragment = true;
        Flow flow = packet.flow;
        flow.isV6 = true;
        flow.protocol = next;
        flow.sourceHigh = bytes.getLong(start + 8);
        flow.sourceLow = bytes.getLong(start + 16);
        flow.destinationHigh = bytes.getLong(start + 24);
        flow.destinationLow = bytes.getLong(start + 32);
        return readExtensions(packet);
    }

    /** Skips IPv6 extension headers up to the transport header, or up to the payload of a non-first fragment. */
    private static @Nullable DropReason readExtensions(PacketContext packet) {
        ByteBuffer bytes = packet.bytes;
        int fragmentOffset = 0;
        for (int walked = 0; isExtension(packet.flow.protocol); walked++) {
            if (walked == MAX_EXTENSIONS) {
                return DropReason.V6_EXT_LIMIT;
            }
            int at = packet.transport;
            if (at + Long.BYTES > packet.end) {
                return DropReason.L4_TRUNCATED;
            }
            int kind = packet.flow.protocol;
            packet.flow.protocol = bytes.get(at) & 0xff;
            int words = bytes.get(at + 1) & 0xff;
            if (kind == Protocol.FRAGMENT) {
                packet.transport = at + Long.BYTES;
                int offsetAndFlags = bytes.getShort(at + 2) & 0xffff;
                if ((offsetAndFlags & 0xfff9) != 0) {
                    packet.isFragment = true;
                    packet.fragmentProtocol = packet.flow.protocol;
                    packet.fragmentHeader = at;
                    packet.identification = bytes.getInt(at + 4);
                    fragmentOffset = offsetAndFlags >>> 3;
                }
                if (fragmentOffset != 0) {
                    break;
                }
                continue;
            }
            if (kind == Protocol.ROUTING && bytes.get(at + 2) == 0) {
                return DropReason.V6_RH0;
            }
            packet.transport = at + (kind == Protocol.AUTHENTICATION ? (words + 2) * 4 : (words + 1) * 8);
            if (packet.transport > packet.end) {
                return DropReason.L4_TRUNCATED;
            }
        }
        return packet.isFragment ? fragment(packet, fragmentOffset) : readTransport(packet);
    }

    private static boolean isExtension(int protocol) {
        return switch (protocol) {
            case Protocol.HOP_BY_HOP,
                    Protocol.ROUTING,
                    Protocol.FRAGMENT,
                    Protocol.AUTHENTICATION,
                    Protocol.DESTINATION_OPTIONS,
                    Protocol.MOBILITY -> true;
            default -> false;
        };
    }

    /** Validates a fragment whose offset is given in units of 8 bytes. */
    private static @Nullable DropReason fragment(PacketContext packet, int offset) {
        packet.isFragment = true;
        packet.isFirstFragment = offset == 0;
        if (!packet.flow.isV6) {
            packet.fragmentProtocol = packet.flow.protocol;
        }
        boolean isTcp = packet.flow.protocol == Protocol.TCP;
        if (offset == 0) {
            boolean hidesHeader = isTcp && packet.end - packet.transport < MIN_FIRST_TCP_BYTES;
            return hidesHeader ? DropReason.TINY_FRAGMENT : readTransport(packet);
        }
        return isTcp && offset == 1 ? DropReason.TINY_FRAGMENT : null;
    }

    private static @Nullable DropReason readTransport(PacketContext packet) {
        int protocol = packet.flow.protocol;
        if (!Protocol.hasPorts(protocol)) {
            return null;
        }
        boolean isTcp = protocol == Protocol.TCP;
        if (packet.end - packet.transport < (isTcp ? MIN_TCP_BYTES : PORTS_BYTES)) {
            return DropReason.L4_TRUNCATED;
        }
        packet.flow.ports(packet.bytes.getInt(packet.transport));
        packet.tcpFlags = isTcp ? packet.bytes.get(packet.transport + 13) & 0xff : 0;
        return null;
    }
}
