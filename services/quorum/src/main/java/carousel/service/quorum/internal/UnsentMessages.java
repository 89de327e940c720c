package carousel.service.quorum.internal;

import carousel.api.service.ServiceContext;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Queues messages that the ring has not accepted yet. Use it on the event loop only. */
final class UnsentMessages {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** Client requests are rejected once this many messages are queued. */
    private static final int MAX_QUEUED = 64;

    private final Queue<ByteBuffer> queue = new ArrayDeque<>();

    boolean isFull() {
        return queue.size() >= MAX_QUEUED;
    }

    /** Sends a message, after all earlier ones, as soon as the ring accepts it. */
    void send(ServiceContext ring, ByteBuffer message) {
        queue.add(message);
        sendQueued(ring);
    }

    void sendQueued(@Nullable ServiceContext ring) {
        while (ring != null && !queue.isEmpty() && ring.isSynchronised() && ring.multicast(queue.element(), EMPTY)) {
            queue.remove();
        }
    }

    /**
     * Sends a message without queueing it, for use while the services synchronise. Returns false if the ring does not
     * accept it.
     */
    static boolean sendNow(ServiceContext ring, ByteBuffer message) {
        return ring.multicast(message, EMPTY);
    }

    void clear() {
        queue.clear();
    }
}
