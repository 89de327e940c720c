package carousel.transport.sctp.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles the messages of one association that the kernel delivers in parts. Messages of other associations may
 * arrive between the parts.
 */
final class MessageReassembler {
    private @Nullable ByteBuffer partial;

    /**
     * Processes one part of a message, or a whole message.
     *
     * @param buffer the receive buffer, with the new part from {@code start} to its position
     * @return true if the buffer now ends with a whole message; otherwise, and on an exception, its position is reset
     *     to {@code start}
     * @throws IOException if the message exceeds the maximum packet size
     */
    boolean complete(ByteBuffer buffer, int start, boolean isLast) throws IOException {
        ByteBuffer joined = partial;
        int length = buffer.position() - start + (joined == null ? 0 : joined.position());
        if (length > SctpLink.MAX_PACKET_BYTES) {
            buffer.position(start);
            throw new IOException("the peer sent a message of more than " + SctpLink.MAX_PACKET_BYTES + " bytes");
        }
        if (joined == null && isLast) {
            return true;
        }
        if (joined == null) {
            joined = ByteBuffer.allocate(SctpLink.MAX_PACKET_BYTES);
            partial = joined;
        }
        joined.put(buffer.duplicate().flip().position(start));
        buffer.position(start);
        if (isLast) {
            buffer.put(joined.flip());
            partial = null;
        }
        return isLast;
    }
}
