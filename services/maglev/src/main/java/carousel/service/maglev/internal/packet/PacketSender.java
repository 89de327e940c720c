package carousel.service.maglev.internal.packet;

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
}
