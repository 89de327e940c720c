package carousel.satellite.internal;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/** The messages that this satellite has sent to its parent and that the ring has not delivered back yet. */
final class UnreturnedMessages {
    private final Queue<ByteBuffer> messages = new ArrayDeque<>();

    /** Earlier messages, which the parent may have to resend, so that they can return in any order. */
    private final Queue<ByteBuffer> unordered = new ArrayDeque<>();

    /** Records a sent message. The buffer is retained and must not be modified afterwards. */
    void add(ByteBuffer message) {
        messages.add(message);
    }

    /**
     * Records that a previous parent's late leave has removed a process from its group. The ring drops its messages
     * until the next join, and the parent resends them. If that join is a late one too, other pending messages overtake
     * the copies.
     */
    void expectResends() {
        unordered.addAll(messages);
        messages.clear();
    }

    /**
     * Removes a message that the ring has delivered, and the earlier ones that can no longer return. Returns false if
     * the message was not pending, which means that a previous parent sent it for this satellite.
     */
    boolean take(ByteBuffer message) {
        if (unordered.remove(message)) {
            return true;
        }
        if (!messages.contains(message)) {
            return false;
        }
        unordered.clear(); // The parent sends all copies before it accepts a new message.
        while (!messages.remove().equals(message)) {
            // The ring delivers in order, so it will never deliver an earlier message.
        }
        return true;
    }

    void forEach(Consumer<ByteBuffer> action) {
        unordered.forEach(action);
        messages.forEach(action);
    }

    void clear() {
        unordered.clear();
        messages.clear();
    }
}
