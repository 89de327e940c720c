package carousel.transport.sctp.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles the messages of one association that the kernel delivers in parts. Messages of other associations may
 * arrive between the parts.
 */
final class Pieces {
    private @Nullable ByteBuffer before;

    /**
     * Processes one part of a message, or a whole message.
     *
     * @param room the receive buffer, with the new part from {@code start} to its position
     * @return true if the buffer now ends with a whole message; otherwise, and on an exception, its position is reset
     *     to {@code start}
     * @throws IOException if the message exceeds the maximum packet size
     */
    boolean complete(ByteBuffer room, int start, boolean isLast) throws IOException {
        ByteBuffer joined = before;
        int length = room.position() - start + (joined == null ? 0 : joined.position());
        if (length > SctpLink.MAX_PACKET_BYTES) {
            room.position(start);
            throw new IOException("a message of more than " + SctpLink.MAX_PACKET_BYTES + " bytes");
        }
        if (joined == null && isLast) {
            return true;
        }
        if (joined == null) {
            joined = ByteBuffer.allocate(SctpLink.MAX_PACKET_BYTES);
            before = joined;
        }
        joined.put(room.duplicate().flip().position(start));
        room.position(start);
        if (isLast) {
            room.put(joined.flip());
            before = null;
        }
        return isLast;
    }
}
