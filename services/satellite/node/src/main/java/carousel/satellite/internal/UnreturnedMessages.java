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
     * Removes a delivered message and all earlier ones, and returns whether it was pending. A message with this node's
     * id that is not pending came from a previous parent. It is either one that this node already delivered while it
     * was alone, or a leave for one of its processes, which the current parent corrects.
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
