package carousel.satellite.internal;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/** The messages that this satellite has sent to its parent and that the ring has not delivered back yet. */
final class UnreturnedMessages {
    private final Queue<ByteBuffer> messages = new ArrayDeque<>();

    /** Records a sent message. The buffer is retained and must not be modified afterwards. */
    void add(ByteBuffer message) {
        messages.add(message);
    }

    /**
     * Removes a message that the ring has delivered, and all messages sent before it, from the pending ones. Returns
     * false if the message was not pending, which means that a previous parent sent it for this satellite.
     */
    boolean take(ByteBuffer message) {
        if (!messages.contains(message)) {
            return false;
        }
        while (!messages.remove().equals(message)) {
            // The ring delivers in order, so it will never deliver an earlier message.
        }
        return true;
    }

    void forEach(Consumer<ByteBuffer> action) {
        messages.forEach(action);
    }

    void clear() {
        messages.clear();
    }
}
