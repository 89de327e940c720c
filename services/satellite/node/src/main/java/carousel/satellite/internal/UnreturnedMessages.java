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
     * Returns whether a delivered message with this node's id is pending, and if so removes it and all earlier ones.
     * Other such messages can come from a previous parent. It may have sent late messages that this node already
     * delivered while it was alone, or announced that this node's processes left, which the current parent corrects.
     */
    boolean take(ByteBuffer message) {
        int before = 0; // usually stays 0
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
