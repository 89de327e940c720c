package carousel.service.quorum.internal;

import carousel.api.service.ServiceContext;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Queues messages that the ring has not accepted yet. Use only on the loop. */
final class Outbox {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** Client requests are rejected once this many messages are queued. */
    private static final int MOST_WAITING = 64;

    private final Queue<ByteBuffer> waiting = new ArrayDeque<>();

    /** Returns whether clients should wait before making more requests. */
    boolean isFull() {
        return waiting.size() >= MOST_WAITING;
    }

    /** Sends a message, after all earlier ones, as soon as the ring accepts it. */
    void say(ServiceContext ring, ByteBuffer message) {
        waiting.add(message);
        sendWaiting(ring);
    }

    void sendWaiting(@Nullable ServiceContext ring) {
        while (ring != null
                && !waiting.isEmpty()
                && ring.isSynchronised()
                && ring.multicast(waiting.element(), NOTHING)) {
            waiting.remove();
        }
    }

    /** Sends a message during synchronisation. Returns false if the ring does not accept it. */
    static boolean sayNow(ServiceContext ring, ByteBuffer message) {
        return ring.multicast(message, NOTHING);
    }

    void clear() {
        waiting.clear();
    }
}
