package carousel.service.maglev.internal.common.health;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Sends one UDP datagram or ping along the clients' path, and waits for the response. */
final class DatagramPathAttempt extends PathAttempt {
    private static final int ECHO_REQUEST_V4 = 8;
    private static final int ECHO_REQUEST_V6 = 128;

    private final boolean isV6;

    DatagramPathAttempt(Check check, Conversation conversation, PathLink link, boolean isV6, long nowNanos) {
        super(check, conversation, link, nowNanos);
        this.isV6 = isV6;
    }

    @Override
    void start() throws IOException {
        if (check.type() == Check.Type.ICMP) {
            link.send(ByteBuffer.allocate(PathPackets.ICMP_BYTES)
                    .put(0, (byte) (isV6 ? ECHO_REQUEST_V6 : ECHO_REQUEST_V4))
                    .putShort(4, (short) link.port())
                    .array());
            return;
        }
        byte[] payload = conversation.start();
        ByteBuffer datagram = ByteBuffer.allocate(PathPackets.UDP_BYTES + payload.length);
        datagram.putShort((short) link.port()).putShort((short) check.port());
        datagram.putShort((short) datagram.capacity()).putShort((short) 0);
        link.send(datagram.put(payload).array());
    }

    @Override
    void receive(ByteBuffer message) throws IOException {
        if (check.type() == Check.Type.ICMP) {
            conversation.conclude(CheckResult.PASSED);
        } else if (Short.toUnsignedInt(message.getShort(0)) == check.port()) {
            conversation.receive(from(message, PathPackets.UDP_BYTES));
        }
    }

    @Override
    boolean isConnected() {
        return false;
    }
}
