package carousel.service.maglev.internal.common.health;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.Backend.Encapsulation;
import carousel.service.maglev.internal.common.ip.Checksum;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Optional;

/** Builds and parses the IP packets of checks that go along the clients' path. */
final class PathPackets {
    static final int UDP_BYTES = 8;
    static final int ICMP_BYTES = 8;

    private static final int V4_BYTES = 20;
    private static final int V6_BYTES = 40;
    private static final byte TIME_TO_LIVE = 64;
    private static final int FRAGMENT_OFFSET = 0x1fff;
    private static final int ETHERTYPE_IPV4 = 0x0800;
    private static final int ETHERTYPE_IPV6 = 0x86dd;
    private static final int FIRST_DYNAMIC_PORT = 0xc000;

    private PathPackets() {}

    /** A received packet. The payload starts at index 0 and may be truncated. */
    record Packet(InetAddress source, InetAddress destination, int protocol, ByteBuffer payload) {}

    /** Returns the name of the path's encapsulation for messages. */
    static String describe(ServicePath path) {
        return path.encapsulation() == Encapsulation.DIRECT
                ? "direct routing"
                : "the " + path.encapsulation().name().toLowerCase(Locale.ROOT).replace('_', '-') + " tunnel";
    }

    /** Fills in the checksum of a TCP, UDP or ICMP message, and returns the message in an IP packet. */
    static byte[] withChecksum(InetAddress source, InetAddress destination, int protocol, byte[] message) {
        ByteBuffer bytes = ByteBuffer.wrap(message);
        long sum = Checksum.add(0, bytes, 0, message.length);
        if (protocol != Protocol.ICMP) {
            sum += sum(source) + sum(destination) + protocol + message.length;
        }
        short checksum = Checksum.of(sum);
        switch (protocol) {
            case Protocol.TCP -> bytes.putShort(16, checksum);
            case Protocol.UDP -> bytes.putShort(6, checksum == 0 ? (short) -1 : checksum); // 0 means "none"
            default -> bytes.putShort(2, checksum);
        }
        return packet(source, destination, protocol, message);
    }

    private static long sum(InetAddress address) {
        byte[] bytes = address.getAddress();
        return Checksum.add(0, ByteBuffer.wrap(bytes), 0, bytes.length);
    }

    private static byte[] packet(InetAddress source, InetAddress destination, int protocol, byte[] payload) {
        boolean isV4 = destination instanceof Inet4Address;
        ByteBuffer packet = ByteBuffer.allocate((isV4 ? V4_BYTES : V6_BYTES) + payload.length);
        if (isV4) {
            packet.putInt(0x4500_0000 | packet.capacity()).putInt(0);
            packet.put(TIME_TO_LIVE).put((byte) protocol).putShort((short) 0);
        } else {
            packet.putInt(0x6000_0000).putShort((short) payload.length);
            packet.put((byte) protocol).put(TIME_TO_LIVE);
        }
        packet.put(source.getAddress()).put(destination.getAddress()).put(payload);
        if (isV4) {
            packet.putShort(10, Checksum.of(Checksum.add(0, packet, 0, V4_BYTES)));
        }
        return packet.array();
    }

    /** Adds the headers that the data planes add. {@code entropy} selects the UDP source port of GUE. */
    static byte[] encapsulate(ServicePath path, InetAddress source, InetAddress backend, byte[] inner, int entropy) {
        boolean isV4 = path.address() instanceof Inet4Address;
        int innerProtocol = isV4 ? Protocol.IPV4 : Protocol.IPV6;
        Encapsulation kind = path.encapsulation();
        if (kind == Encapsulation.DIRECT) {
            return marked(inner, isV4);
        }
        if (kind == Encapsulation.IPIP) {
            return packet(source, backend, innerProtocol, inner);
        }
        if (kind == Encapsulation.GRE) {
            ByteBuffer gre = ByteBuffer.allocate(Integer.BYTES + inner.length);
            gre.putInt(isV4 ? ETHERTYPE_IPV4 : ETHERTYPE_IPV6).put(inner);
            return packet(source, backend, Protocol.GRE, gre.array());
        }
        boolean hasHeader = kind == Encapsulation.GUE_HEADER;
        ByteBuffer udp = ByteBuffer.allocate(UDP_BYTES + (hasHeader ? Integer.BYTES : 0) + inner.length);
        udp.putShort((short) (FIRST_DYNAMIC_PORT | entropy)).putShort((short) path.guePort());
        udp.putShort((short) udp.capacity()).putShort((short) 0);
        if (hasHeader) {
            udp.putInt(innerProtocol << Short.SIZE);
        }
        return packet(source, backend, Protocol.UDP, udp.put(inner).array());
    }

    /** Sets the mark without which a backend that is also a balancer would balance the packet again. */
    private static byte[] marked(byte[] packet, boolean isV4) {
        ByteBuffer bytes = ByteBuffer.wrap(packet);
        bytes.putInt(0, bytes.getInt(0) | (Backend.DIRECT_MARK << (isV4 ? 16 : 20)));
        if (isV4) {
            bytes.putShort(10, (short) 0).putShort(10, Checksum.of(Checksum.add(0, bytes, 0, V4_BYTES)));
        }
        return packet;
    }

    /** Parses an IP packet. Returns nothing if it is malformed or is a later fragment of an IPv4 packet. */
    static Optional<Packet> parse(ByteBuffer bytes) {
        if (bytes.limit() < V4_BYTES) {
            return Optional.empty();
        }
        int version = (bytes.get(0) & 0xff) >> 4;
        boolean isV4 = version == 4;
        int start = isV4 ? (bytes.get(0) & 0xf) * Integer.BYTES : V6_BYTES;
        int length = isV4 ? Short.toUnsignedInt(bytes.getShort(2)) : V6_BYTES + Short.toUnsignedInt(bytes.getShort(4));
        int end = Math.min(length, bytes.limit());
        boolean isReadable = isV4 ? start >= V4_BYTES && (bytes.getShort(6) & FRAGMENT_OFFSET) == 0 : version == 6;
        if (!isReadable || end < start) {
            return Optional.empty();
        }
        byte[] source = new byte[isV4 ? 4 : 16];
        byte[] destination = new byte[source.length];
        int addresses = isV4 ? 12 : 8;
        bytes.get(addresses, source).get(addresses + source.length, destination);
        try {
            return Optional.of(new Packet(
                    InetAddress.getByAddress(source),
                    InetAddress.getByAddress(destination),
                    bytes.get(isV4 ? 9 : 6) & 0xff,
                    bytes.slice(start, end - start)));
        } catch (UnknownHostException e) {
            throw new AssertionError("An address of 4 or 16 bytes is always valid.", e);
        }
    }
}
