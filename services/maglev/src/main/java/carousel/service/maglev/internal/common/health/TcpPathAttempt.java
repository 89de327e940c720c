package carousel.service.maglev.internal.common.health;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A minimal TCP client (RFC 9293) for one check along the clients' path. A kernel socket cannot do this: it could not
 * select the backend, and the kernel discards responses from an address that it routes elsewhere or has itself.
 *
 * <p>A request is a few kilobytes at most, so the client ignores the server's window. It discards segments that arrive
 * out of order, and it closes with a reset, which leaves no state on either side.
 */
final class TcpPathAttempt extends PathAttempt {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private static final int FIN = 0x01;
    private static final int SYN = 0x02;
    private static final int RST = 0x04;
    private static final int PSH = 0x08;
    private static final int ACK = 0x10;
    private static final int HEADER_BYTES = 20;
    private static final short WINDOW_BYTES = (short) 0xffff;

    /** Every host accepts segments of this size, and they fit into every tunnel. */
    private static final int MAX_SEGMENT_BYTES = 480;

    /** The sequence number of the SYN, and then of the first byte of {@link #unacknowledged}. */
    private int sendSequence;

    private byte[] unacknowledged = Conversation.NOTHING;
    private int receiveSequence;
    private boolean isConnected;

    TcpPathAttempt(Check check, Conversation conversation, PathLink link, int initialSequence, long nowNanos) {
        super(check, conversation, link, nowNanos);
        sendSequence = initialSequence;
    }

    @Override
    void start() throws IOException {
        send(SYN, sendSequence, Conversation.NOTHING);
    }

    @Override
    void retransmit() throws IOException {
        if (isConnected) {
            sendFrom(0);
        } else {
            start();
        }
    }

    @Override
    void receive(ByteBuffer segment) throws IOException {
        if (segment.limit() < HEADER_BYTES || Short.toUnsignedInt(segment.getShort(0)) != check.port()) {
            return;
        }
        int sequence = segment.getInt(4);
        int acknowledged = segment.getInt(8) - sendSequence;
        int dataStart = ((segment.get(12) & 0xff) >> 4) * Integer.BYTES;
        int flags = segment.get(13);
        if (dataStart < HEADER_BYTES || dataStart > segment.limit()) {
            return;
        }
        if (!isConnected) {
            if ((flags & ACK) != 0 && acknowledged == 1) {
                completeHandshake(flags, sequence);
            }
            return;
        }
        if ((flags & RST) != 0) {
            if (sequence == receiveSequence) {
                conversation.conclude(CheckResult.failed("connection reset"));
            }
            return;
        }
        if ((flags & ACK) != 0 && acknowledged > 0 && acknowledged <= unacknowledged.length) {
            unacknowledged = Arrays.copyOfRange(unacknowledged, acknowledged, unacknowledged.length);
            sendSequence += acknowledged;
        }
        if (dataStart < segment.limit() || (flags & (SYN | FIN)) != 0) {
            accept(from(segment, dataStart), receiveSequence - sequence, (flags & FIN) != 0);
        }
    }

    private void completeHandshake(int flags, int sequence) throws IOException {
        if ((flags & RST) != 0) {
            conversation.conclude(CheckResult.REFUSED);
        } else if ((flags & SYN) != 0) {
            isConnected = true;
            sendSequence++;
            receiveSequence = sequence + 1;
            respond(conversation.start());
        }
    }

    /** Passes on the data after the {@code knownBytes} that have arrived before, and acknowledges it. */
    private void accept(byte[] data, int knownBytes, boolean isLast) throws IOException {
        byte[] response = Conversation.NOTHING;
        if (knownBytes >= 0 && knownBytes <= data.length) {
            receiveSequence += data.length - knownBytes;
            response = conversation.receive(Arrays.copyOfRange(data, knownBytes, data.length));
            if (isLast) {
                receiveSequence++;
                conversation.closed();
            }
        }
        respond(response);
    }

    private void respond(byte[] data) throws IOException {
        int sentBytes = unacknowledged.length;
        if (data.length == 0) {
            send(ACK, sendSequence + sentBytes, data);
            return;
        }
        unacknowledged = ByteBuffer.allocate(sentBytes + data.length)
                .put(unacknowledged)
                .put(data)
                .array();
        sendFrom(sentBytes);
    }

    private void sendFrom(int offset) throws IOException {
        for (int at = offset; at < unacknowledged.length; at += MAX_SEGMENT_BYTES) {
            int end = Math.min(unacknowledged.length, at + MAX_SEGMENT_BYTES);
            send(ACK | PSH, sendSequence + at, Arrays.copyOfRange(unacknowledged, at, end));
        }
    }

    private void send(int flags, int sequence, byte[] data) throws IOException {
        link.send(ByteBuffer.allocate(HEADER_BYTES + data.length)
                .putShort((short) link.port())
                .putShort((short) check.port())
                .putInt(sequence)
                .putInt(receiveSequence)
                .put((byte) ((HEADER_BYTES / Integer.BYTES) << 4))
                .put((byte) flags)
                .putShort(WINDOW_BYTES)
                .put(HEADER_BYTES, data)
                .array());
    }

    @Override
    boolean isConnected() {
        return isConnected;
    }

    @Override
    void close() {
        try {
            if (isConnected) {
                send(RST | ACK, sendSequence + unacknowledged.length, Conversation.NOTHING);
            }
        } catch (IOException e) {
            LOG.debug("A connection of a health check cannot be reset", e);
        }
        super.close();
    }
}
