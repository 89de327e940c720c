package carousel.service.maglev.internal.balancer.packet;

import carousel.api.internal.maglev.ForwardingSettings;
import carousel.service.maglev.internal.balancer.packet.selection.Target;
import carousel.service.maglev.internal.balancer.packet.selection.VirtualService;
import carousel.service.maglev.internal.common.ip.Checksum;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Reports the backend chosen for each packet of the client named in {@code maglev.tracer}. Each report is a UDP
 * datagram to that client.
 */
final class TraceReporter {
    private static final int MAX_REPORT_BYTES = 1280;
    private static final int UDP_BYTES = 8;
    private static final int TIME_TO_LIVE = 64;

    private final ByteBuffer message = ByteBuffer.allocate(MAX_REPORT_BYTES);
    private final RateLimit limit = new RateLimit();

    /** Sends a report from the tunnel address, or else from the virtual address, unless the rate limit is reached. */
    void report(
            PacketContext packet,
            VirtualService service,
            Target target,
            ForwardingSettings settings,
            PacketSender sender) {
        InetSocketAddress client = settings.tracer();
        if (client == null || !limit.allows(packet.nowNanos)) {
            return;
        }
        InetAddress tunnel = client.getAddress() instanceof Inet4Address ? settings.tunnel4() : settings.tunnel6();
        InetAddress from = tunnel == null ? service.address().address() : tunnel;
        String text = service.address().name() + ": to " + target.backend.name() + " of pool " + target.pool
                + (packet.isKnown ? ", known flow\n" : ", new flow\n");
        int end = write(from.getAddress(), client, text.getBytes(StandardCharsets.UTF_8));
        sender.send(message, 0, end);
    }

    /** Builds the datagram and returns its length. */
    private int write(byte[] from, InetSocketAddress client, byte[] text) {
        boolean isV6 = from.length > Integer.BYTES;
        int udp = isV6 ? HeaderParser.V6_BYTES : HeaderParser.V4_BYTES;
        int udpBytes = UDP_BYTES + text.length;
        int end = udp + udpBytes;
        int addresses = udp - 2 * from.length;
        if (isV6) {
            message.putInt(0, 0x6000_0000);
            message.putInt(4, (udpBytes << Short.SIZE) | (Protocol.UDP << Byte.SIZE) | TIME_TO_LIVE);
        } else {
            message.putInt(0, 0x4500_0000 | end);
            message.putInt(4, 0x4000);
            message.putInt(8, (TIME_TO_LIVE << 24) | (Protocol.UDP << Short.SIZE));
        }
        message.put(addresses, from);
        message.put(addresses + from.length, client.getAddress().getAddress());
        if (!isV6) {
            message.putShort(10, Checksum.of(Checksum.add(0, message, 0, udp)));
        }
        message.putShort(udp, (short) client.getPort());
        message.putShort(udp + 2, (short) client.getPort());
        message.putInt(udp + 4, udpBytes << Short.SIZE);
        message.put(udp + UDP_BYTES, text);
        short sum = Checksum.of(Checksum.add(udpBytes + Protocol.UDP, message, addresses, end));
        message.putShort(udp + 6, sum == 0 ? (short) -1 : sum); // 0 would mean "no checksum"
        return end;
    }
}
