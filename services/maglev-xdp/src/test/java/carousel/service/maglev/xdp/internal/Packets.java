package carousel.service.maglev.xdp.internal;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;

/** Packets of tests, from their IP header on. */
final class Packets {
    static final int FIN = 0x01;
    static final int SYN = 0x02;
    static final int RST = 0x04;
    static final int ACK = 0x10;

    private Packets() {}

    static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    static ByteBuffer tcp(String from, int fromPort, String to, int port, int flags) {
        ByteBuffer segment = ByteBuffer.allocate(20).putShort((short) fromPort).putShort((short) port);
        return ip(from, to, 6, segment.putInt(1).putInt(0).put((byte) 0x50).put((byte) flags));
    }

    static ByteBuffer udp(String from, int fromPort, String to, int port, int dataBytes) {
        ByteBuffer datagram =
                ByteBuffer.allocate(8 + dataBytes).putShort((short) fromPort).putShort((short) port);
        return ip(from, to, 17, datagram.putShort((short) (8 + dataBytes)));
    }

    /** Prepends an IP header to the whole payload. */
    static ByteBuffer ip(String from, String to, int protocol, ByteBuffer payload) {
        byte[] source = address(from).getAddress();
        byte[] destination = address(to).getAddress();
        int length = payload.capacity();
        if (source.length == 16) {
            ByteBuffer packet =
                    ByteBuffer.allocate(40 + length).putInt(0x6000_0000).putShort((short) length);
            packet.put((byte) protocol).put((byte) 64).put(source).put(destination);
            return packet.put(payload.duplicate().clear()).clear();
        }
        ByteBuffer packet = ByteBuffer.allocate(20 + length)
                .putInt(0x4500_0000 + 20 + length)
                .putInt(0);
        packet.put((byte) 64)
                .put((byte) protocol)
                .putShort((short) 0)
                .put(source)
                .put(destination);
        return sealed(packet.put(payload.duplicate().clear()).clear());
    }

    /** Sets the checksum of a 20-byte IPv4 header. */
    static ByteBuffer sealed(ByteBuffer packet) {
        packet.putShort(10, (short) 0);
        int sum = 0;
        for (int at = 0; at < 20; at += 2) {
            sum += packet.getShort(at) & 0xffff;
        }
        sum = (sum & 0xffff) + (sum >> 16);
        return packet.putShort(10, (short) ~((sum & 0xffff) + (sum >> 16)));
    }
}
