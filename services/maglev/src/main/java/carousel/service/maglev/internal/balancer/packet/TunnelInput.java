package carousel.service.maglev.internal.balancer.packet;

import carousel.api.internal.maglev.DropReason;
import carousel.service.maglev.internal.common.ip.Checksum;
import carousel.service.maglev.internal.common.ip.Flow;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Decapsulates the packets that routers and other balancers send through tunnels. */
public final class TunnelInput {
    private static final int HAS_CHECKSUM = 0x8000;
    private static final int HAS_ROUTING = 0x4800;
    private static final int HAS_KEY = 0x2000;
    private static final int HAS_SEQUENCE = 0x1000;
    private static final int ETHERTYPE_IPV4 = 0x0800;
    private static final int ETHERTYPE_IPV6 = 0x86dd;
    private static final int UDP_BYTES = 8;

    private TunnelInput() {}

    /**
     * Removes the outer headers and parses the inner packet. Returns null if it is valid, otherwise the drop reason.
     */
    public static @Nullable DropReason decapsulate(PacketContext packet, int guePort) {
        if (packet.isFragment) {
            return DropReason.OUTER_FRAGMENT;
        }
        Flow flow = packet.flow;
        int inner = packet.transport;
        int version;
        switch (flow.protocol) {
            case Protocol.IPV4 -> version = 4;
            case Protocol.IPV6 -> version = 6;
            case Protocol.GRE -> {
                DropReason reason = skipGreHeader(packet);
                if (reason != null) {
                    return reason;
                }
                inner = packet.start;
                version = (packet.bytes.getShort(packet.transport + 2) & 0xffff) == ETHERTYPE_IPV4 ? 4 : 6;
            }
            case Protocol.UDP -> {
                if (flow.destinationPort != guePort) {
                    return DropReason.NO_VIP;
                }
                inner += UDP_BYTES;
                if (inner >= packet.end) {
                    return DropReason.L4_TRUNCATED;
                }
                version = packet.bytes.get(inner) >>> 4 & 0xf;
                if (version < 4) {
                    int header = inner;
                    if (header + Integer.BYTES > packet.end) {
                        return DropReason.L4_TRUNCATED;
                    }
                    inner = header + Integer.BYTES + (packet.bytes.get(header) & 0x1f) * Integer.BYTES;
                    version = versionOf(packet.bytes.get(header + 1));
                    if (version == 0 || (packet.bytes.get(header) & 0x20) != 0) {
                        return DropReason.GRE_PROTO;
                    }
                }
            }
            default -> {
                return DropReason.NO_VIP;
            }
        }
        if (inner >= packet.end) {
            return DropReason.L4_TRUNCATED;
        }
        if ((packet.bytes.get(inner) >>> 4 & 0xf) != version) {
            return DropReason.INNER_VERSION;
        }
        packet.start = inner;
        return HeaderParser.read(packet);
    }

    private static int versionOf(byte protocol) {
        return switch (protocol) {
            case Protocol.IPV4 -> 4;
            case Protocol.IPV6 -> 6;
            default -> 0;
        };
    }

    /** Validates the GRE header and moves the packet's start past it. */
    private static @Nullable DropReason skipGreHeader(PacketContext packet) {
        ByteBuffer bytes = packet.bytes;
        int at = packet.transport;
        if (at + Integer.BYTES > packet.end) {
            return DropReason.L4_TRUNCATED;
        }
        int first = bytes.getInt(at);
        int flags = first >>> Short.SIZE;
        if ((flags & 7) != 0) {
            return DropReason.GRE_VERSION;
        }
        if ((flags & HAS_ROUTING) != 0) {
            return DropReason.GRE_ROUTING;
        }
        int type = first & 0xffff;
        if (type != ETHERTYPE_IPV4 && type != ETHERTYPE_IPV6) {
            return DropReason.GRE_PROTO;
        }
        int length = Integer.BYTES * (1 + Integer.bitCount(flags & (HAS_CHECKSUM | HAS_KEY | HAS_SEQUENCE)));
        if (at + length > packet.end) {
            return DropReason.L4_TRUNCATED;
        }
        if ((flags & HAS_CHECKSUM) != 0 && Checksum.fold(Checksum.add(0, bytes, at, packet.end)) != 0xffff) {
            return DropReason.GRE_CHECKSUM;
        }
        packet.recursion = flags >>> Byte.SIZE & 7;
        packet.start = at + length;
        return null;
    }
}
