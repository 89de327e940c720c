package carousel.service.maglev.internal.balancer.packet;

import carousel.api.internal.maglev.Backend;
import carousel.service.maglev.internal.common.ip.Checksum;
import carousel.service.maglev.internal.common.ip.PackedAddress;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/** Prepends one backend's tunnel headers to packets. Created once for each backend and set of settings. */
public final class Encapsulator {
    /** The space needed before a packet for the longest outer headers. */
    static final int HEADROOM = 64;

    /**
     * The value in the GRE header's recursion control field that marks IP fragments redirected to another balancer of
     * this cluster.
     */
    static final int REDIRECTED = 1;

    /**
     * The value in the GRE header's recursion control field that marks packets sent to another cluster. Ordinary GRE
     * receivers accept values up to 3.
     */
    public static final int FALLBACK = 2;

    private static final int TIME_TO_LIVE = 64;
    private static final int GRE_BYTES = 4;
    private static final int UDP_BYTES = 8;
    private static final int GUE_HEADER_BYTES = 4;
    private static final int ETHERTYPE_IPV4 = 0x0800;
    private static final int ETHERTYPE_IPV6 = 0x86dd;
    private static final int RECURSION_SHIFT = 24;
    private static final int FIRST_DYNAMIC_PORT = 0xc000;

    private final Backend.Encapsulation kind;
    private final boolean isV6;
    private final PackedAddress source;
    private final PackedAddress destination;
    private final int guePort;

    /** The length of the headers between the outer IP header and the inner packet. */
    private final int innerBytes;

    private final int overheadBytes;

    /** The source and destination addresses as laid out in an IPv4 header. */
    private final long addressesV4;

    /** Precomputes the headers. Both addresses must be of the same family. */
    public Encapsulator(Backend.Encapsulation kind, InetAddress source, InetAddress destination, int guePort) {
        this.kind = kind;
        this.isV6 = !(destination instanceof Inet4Address);
        this.source = PackedAddress.of(source);
        this.destination = PackedAddress.of(destination);
        this.guePort = guePort;
        innerBytes = innerBytes(kind);
        overheadBytes = (isV6 ? HeaderParser.V6_BYTES : HeaderParser.V4_BYTES) + innerBytes;
        addressesV4 = (this.source.low() << Integer.SIZE) | this.destination.low();
    }

    int overheadBytes() {
        return overheadBytes;
    }

    private static int innerBytes(Backend.Encapsulation kind) {
        return switch (kind) {
            case GRE -> GRE_BYTES;
            case IPIP -> 0;
            case GUE -> UDP_BYTES;
            case GUE_HEADER -> UDP_BYTES + GUE_HEADER_BYTES;
            case DIRECT, NAT -> throw new IllegalArgumentException(kind + " is not a tunnel.");
        };
    }

    /**
     * Encapsulates the packet in place.
     *
     * @param identification the id of an outer IPv4 header that may be fragmented
     * @param recursion the GRE recursion control value; 0 for ordinary backends
     */
    void encapsulate(PacketContext packet, int identification, int recursion) {
        ByteBuffer bytes = packet.bytes;
        int innerStart = packet.start;
        int at = innerStart - innerBytes;
        boolean innerV6 = packet.flow.isV6;
        int protocol = innerV6 ? Protocol.IPV6 : Protocol.IPV4;
        if (kind == Backend.Encapsulation.GRE) {
            bytes.putInt(at, (innerV6 ? ETHERTYPE_IPV6 : ETHERTYPE_IPV4) | (recursion << RECURSION_SHIFT));
            protocol = Protocol.GRE;
        } else if (kind != Backend.Encapsulation.IPIP) {
            gue(packet, at, protocol);
            protocol = Protocol.UDP;
        }
        if (isV6) {
            outerV6(packet, at, protocol);
        } else {
            outerV4(packet, at, protocol, identification);
        }
    }

    private void gue(PacketContext packet, int at, int innerProtocol) {
        ByteBuffer bytes = packet.bytes;
        if (kind == Backend.Encapsulation.GUE_HEADER) {
            bytes.putInt(at + UDP_BYTES, innerProtocol << Short.SIZE);
        }
        int port = FIRST_DYNAMIC_PORT | ((int) packet.hash & 0x3fff);
        bytes.putInt(at, (port << Short.SIZE) | guePort);
        bytes.putInt(at + 4, (packet.end - at) << Short.SIZE); // no UDP checksum (RFC 6935)
    }

    private void outerV4(PacketContext packet, int payload, int protocol, int identification) {
        int at = payload - HeaderParser.V4_BYTES;
        int first = 0x4500_0000 | (packet.trafficClass << Short.SIZE) | (packet.end - at);
        int second = packet.dontFragment ? 0x4000 : identification << Short.SIZE;
        int third = (TIME_TO_LIVE << 24) | (protocol << Short.SIZE);
        long sum = Checksum.halves(addressesV4) + (first & 0xffff_ffffL) + (second & 0xffff_ffffL) + third;
        ByteBuffer bytes = packet.bytes;
        bytes.putLong(at, ((long) first << Integer.SIZE) | (second & 0xffff_ffffL));
        bytes.putInt(at + 8, third | (Checksum.of(sum) & 0xffff));
        bytes.putLong(at + 12, addressesV4);
        packet.start = at;
    }

    private void outerV6(PacketContext packet, int payload, int protocol) {
        int at = payload - HeaderParser.V6_BYTES;
        ByteBuffer bytes = packet.bytes;
        bytes.putInt(at, 0x6000_0000 | (packet.trafficClass << 20) | ((int) packet.hash & 0xf_ffff));
        bytes.putInt(at + 4, ((packet.end - payload) << Short.SIZE) | (protocol << Byte.SIZE) | TIME_TO_LIVE);
        bytes.putLong(at + 8, source.high());
        bytes.putLong(at + 16, source.low());
        bytes.putLong(at + 24, destination.high());
        bytes.putLong(at + 32, destination.low());
        packet.start = at;
    }
}
