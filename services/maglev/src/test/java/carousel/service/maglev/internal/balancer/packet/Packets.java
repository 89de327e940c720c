package carousel.service.maglev.internal.balancer.packet;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/** Builds test packets, starting at the IP header. The checksum code is independent of the product's. */
public final class Packets {
    static final int SYN = 0x02;
    static final int RST = 0x04;
    static final int ACK = 0x10;
    static final int FIN = 0x01;

    private Packets() {}

    public static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    public static ByteBuffer hex(String digits) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(digits.replace(" ", "")));
    }

    public static String hex(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(bytes.position(), copy);
        return HexFormat.of().formatHex(copy);
    }

    public static ByteBuffer tcp(String source, int sourcePort, String destination, int port, int flags) {
        ByteBuffer segment =
                ByteBuffer.allocate(20).putShort((short) sourcePort).putShort((short) port);
        return ip(
                source,
                destination,
                6,
                segment.putInt(4, 1).put(12, (byte) 0x50).put(13, (byte) flags));
    }

    public static ByteBuffer udp(String source, int sourcePort, String destination, int port, int dataBytes) {
        ByteBuffer datagram =
                ByteBuffer.allocate(8 + dataBytes).putShort((short) sourcePort).putShort((short) port);
        datagram.putShort(4, (short) (8 + dataBytes));
        for (int i = 0; i < dataBytes; i++) {
            datagram.put(8 + i, (byte) i);
        }
        return ip(source, destination, 17, datagram);
    }

    static ByteBuffer icmp(String source, String destination, int type, int code, int rest, ByteBuffer quote) {
        ByteBuffer message = ByteBuffer.allocate(8 + quote.remaining());
        message.put(0, (byte) type).put(1, (byte) code).putInt(4, rest);
        message.put(8, quote, quote.position(), quote.remaining());
        boolean isV6 = source.contains(":");
        if (!isV6) {
            message.putShort(2, (short) ~sum(message, 0, message.capacity(), 0));
        }
        return ip(source, destination, isV6 ? 58 : 1, message);
    }

    /** Builds a router's ICMP error for a tunnel packet whose backend is unreachable. */
    public static ByteBuffer unreachable(String router, ByteBuffer wrapped) {
        byte[] source = new byte[4];
        wrapped.get(12, source);
        String balancer =
                (source[0] & 0xff) + "." + (source[1] & 0xff) + "." + (source[2] & 0xff) + "." + (source[3] & 0xff);
        return icmp(router, balancer, 3, 1, 0, wrapped.duplicate().limit(28));
    }

    /** Prepends an IP header to the whole payload. */
    static ByteBuffer ip(String source, String destination, int protocol, ByteBuffer payload) {
        byte[] from = address(source).getAddress();
        byte[] to = address(destination).getAddress();
        int length = payload.capacity();
        if (from.length == 16) {
            ByteBuffer packet =
                    ByteBuffer.allocate(40 + length).putInt(0x6000_0000).putShort((short) length);
            packet.put((byte) protocol).put((byte) 64).put(from).put(to);
            return packet.put(40, payload, 0, length).clear();
        }
        ByteBuffer packet = ByteBuffer.allocate(20 + length)
                .putInt(0x4500_0000 | 20 + length)
                .putInt(0);
        packet.put((byte) 64).put((byte) protocol).putShort((short) 0).put(from).put(to);
        packet.put(20, payload, 0, length);
        return withChecksum(packet.clear());
    }

    /** Recomputes the header checksum. */
    static ByteBuffer withChecksum(ByteBuffer packet) {
        packet.putShort(10, (short) 0);
        return packet.putShort(10, (short) ~sum(packet, 0, (packet.get(0) & 15) * 4, 0));
    }

    /** Returns the fragment with the payload bytes between two offsets. */
    static ByteBuffer fragment(ByteBuffer packet, int identification, int from, int to) {
        int length = packet.capacity() - 20;
        int end = Math.min(to, length);
        ByteBuffer fragment = ByteBuffer.allocate(20 + end - from).put(0, packet, 0, 20);
        fragment.put(20, packet, 20 + from, end - from).putShort(2, (short) (20 + end - from));
        fragment.putShort(4, (short) identification).putShort(6, (short) (from / 8 | (end < length ? 0x2000 : 0)));
        return withChecksum(fragment);
    }

    /** The ones' complement sum, byte by byte. */
    static int sum(ByteBuffer bytes, int start, int end, int begin) {
        int sum = begin;
        for (int i = start; i < end; i++) {
            sum += (bytes.get(i) & 0xff) << ((i - start) % 2 == 0 ? 8 : 0);
            sum = (sum & 0xffff) + (sum >> 16);
        }
        return sum;
    }
}
