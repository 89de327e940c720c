package carousel.blocks.internal.replication.raft;

import carousel.blocks.internal.replication.message.Envelope;
import carousel.blocks.internal.replication.message.RaftMessage;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Sends messages and counts those that the ring has not yet delivered back. Senders limit that count, which bounds the
 * memory of a stalled ring and makes batches grow with the load.
 */
final class RaftOutbox {
    /** The counts are reset after this long without any delivery, in case messages were lost. */
    private static final int MAX_STALLED_TICKS = 10 * Engine.TICKS_PER_SECOND;

    private final Consumer<ByteBuffer> transport;
    private final Map<RaftMessage.Type, Integer> undelivered = new EnumMap<>(RaftMessage.Type.class);
    private int stalledTicks;

    RaftOutbox(Consumer<ByteBuffer> transport) {
        this.transport = transport;
    }

    void send(Envelope envelope) {
        undelivered.merge(envelope.message().type(), 1, Integer::sum);
        transport.accept(envelope.encode());
    }

    /** Sends a message of release 0.2.0, which has its own flow control. */
    void sendUncounted(ByteBuffer message) {
        transport.accept(message);
    }

    int undelivered(RaftMessage.Type type) {
        return undelivered.getOrDefault(type, 0);
    }

    void delivered(RaftMessage.Type type) {
        undelivered.computeIfPresent(type, (key, count) -> count > 1 ? count - 1 : null);
        stalledTicks = 0;
    }

    /** Stops waiting for the messages in flight, because some may have been lost. */
    void reset() {
        undelivered.clear();
        stalledTicks = 0;
    }

    boolean isEmpty() {
        return undelivered.isEmpty();
    }

    /** Counts a tick. Returns false while the ring delivers nothing, in which case no member is to blame for a delay. */
    boolean tick() {
        stalledTicks = undelivered.isEmpty() ? 0 : stalledTicks + 1;
        if (stalledTicks > MAX_STALLED_TICKS) {
            reset();
        }
        return stalledTicks <= 1;
    }
}
