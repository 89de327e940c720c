package carousel.service.maglev.internal.packet;

import carousel.service.maglev.internal.packet.ip.Protocol;
import java.nio.ByteBuffer;

/**
 * The backend side of a tunnel: decapsulates packets and replies to the balancers' health check pings. Not thread-safe.
 */
public final class Unwrapper {
    private static final int ECHO_REQUEST_V4 = 8;
    private static final int ECHO_REQUEST_V6 = 128;

    private final int guePort;
    private final IcmpResponder answers = new IcmpResponder();
    private final PacketContext packet = new PacketContext();

    /** Creates a decapsulator for GRE, IPIP, and GUE on the given port. */
    public Unwrapper(int guePort) {
        this.guePort = guePort;
    }

    /** Sends the inner packet of a tunnel packet, or the reply to a ping. Drops all other packets. */
    public void accept(ByteBuffer bytes, int start, int end, PacketSender sender) {
        packet.reset(bytes, start, end, 0);
        if (HeaderParser.read(packet) != null) {
            return;
        }
        if (Protocol.isIcmp(packet.flow.protocol)) {
            int type = packet.transport < packet.end ? bytes.get(packet.transport) & 0xff : 0;
            if (!packet.isFragment && type == (packet.flow.isV6 ? ECHO_REQUEST_V6 : ECHO_REQUEST_V4)) {
                answers.echo(packet, sender);
            }
        } else if (TunnelInput.decapsulate(packet, guePort) == null) {
            sender.send(bytes, packet.start, packet.end);
        }
    }
}
