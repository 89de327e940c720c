package carousel.satellite.internal;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/** The messages that this satellite has sent to its parent and that the ring has not delivered back yet. */
final class UnreturnedMessages {
    private final Queue<ByteBuffer> messages = new ArrayDeque<>();

    /**
     * Records a sent message.
     *
     * @param message retained; must not be modified afterwards
     */
    void add(ByteBuffer message) {
        messages.add(message);
    }

    /**
     * Removes a message that the ring has delivered, and all messages sent before it, from the pending ones. Returns
     * false if the message was not pending, which means that a previous parent sent it for this satellite.
     */
    boolean take(ByteBuffer message) {
        int before = 0;
        for (ByteBuffer sent : messages) {
            if (sent.equals(message)) {
                break;
            }
            before++;
        }
        if (before == messages.size()) {
            return false;
        }
        for (; before >= 0; before--) {
            messages.remove();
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
