package carousel.service.maglev.internal.balancer.packet;

import carousel.service.maglev.internal.common.ip.PackedAddress;
import java.nio.ByteBuffer;

/** The output for packets. */
@FunctionalInterface
public interface PacketSender {
    /**
     * Sends the IP packet between two offsets. The buffer is reused after the call returns.
     *
     * @return false if the kernel did not accept the packet
     */
    boolean send(ByteBuffer bytes, int start, int end);

    /**
     * Sends the packet to a neighbour or to this host, whatever its destination address is. An output that has no link
     * layer sends it like any other packet.
     */
    default boolean sendVia(PackedAddress nextHop, ByteBuffer bytes, int start, int end) {
        return send(bytes, start, end);
    }
}
