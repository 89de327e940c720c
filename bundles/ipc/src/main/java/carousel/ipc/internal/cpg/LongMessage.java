package carousel.ipc.internal.cpg;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message that a client sends in fragments. Memory is allocated as fragments arrive, not for the announced size. */
final class LongMessage {
    private final int totalLength;
    private final List<byte[]> parts = new ArrayList<>();
    private final LongMessageBudget.Reservation reservation;
    private int length;

    LongMessage(int totalLength, LongMessageBudget.Reservation reservation) {
        this.totalLength = totalLength;
        this.reservation = reservation;
    }

    LongMessageBudget.Reservation reservation() {
        return reservation;
    }

    /** Adds a fragment. Returns false if it exceeds the announced length. */
    boolean add(ByteBuffer part) {
        if (part.remaining() > totalLength - length) {
            return false;
        }
        byte[] bytes = new byte[part.remaining()];
        part.get(part.position(), bytes);
        parts.add(bytes);
        length += bytes.length;
        return true;
    }

    /** Returns the complete message, or null if bytes are missing. */
    @Nullable
    ByteBuffer reassemble() {
        if (length != totalLength) {
            return null;
        }
        ByteBuffer whole = ByteBuffer.allocate(length);
        parts.forEach(whole::put);
        return whole.flip();
    }
}
