package carousel.service.maglev.internal.balancer.packet;

import carousel.service.maglev.internal.common.ip.Checksum;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/** Builds a minimal packet of a flow, for looking up where the flow would go. */
public final class SyntheticPacket {
    private static final int TRANSPORT_BYTES = 20;
    private static final int TIME_TO_LIVE = 64;
    private static final int FLAGS = 12;
    private static final short ACK = 0x5010;

    private SyntheticPacket() {}

    /**
     * Builds a TCP segment with only ACK set, or a datagram.
     *
     * @param destination must be of the same family as the source
     */
    public static ByteBuffer of(InetAddress source, int sourcePort, InetAddress destination, int port, int protocol) {
        byte[] from = source.getAddress();
        boolean isV6 = from.length > Integer.BYTES;
        int header = isV6 ? HeaderParser.V6_BYTES : HeaderParser.V4_BYTES;
        ByteBuffer packet = ByteBuffer.allocate(header + TRANSPORT_BYTES);
        if (isV6) {
            packet.putInt(0x6000_0000)
                    .putShort((short) TRANSPORT_BYTES)
                    .put((byte) protocol)
                    .put((byte) TIME_TO_LIVE);
        } else {
            packet.putInt(0x4500_0000 | packet.capacity()).putInt(0);
            packet.put((byte) TIME_TO_LIVE).put((byte) protocol).putShort((short) 0);
        }
        packet.put(from)
                .put(destination.getAddress())
                .putShort((short) sourcePort)
                .putShort((short) port);
        packet.putShort(header + FLAGS, ACK);
        if (!isV6) {
            packet.putShort(10, Checksum.of(Checksum.add(0, packet, 0, header)));
        }
        return packet.clear();
    }
}
