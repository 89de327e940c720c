package carousel.itest.simulator;

import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.Totem;
import carousel.itest.simulator.check.Checker;
import carousel.itest.simulator.check.NodeLog;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Writes and verifies the messages of the simulated application. The header has the sender, its incarnation, the number
 * of the message and its length. The rest is a pattern that begins elsewhere in each message.
 */
final class NumberedMessages {
    static final int HEADER_BYTES = 16;

    private static final int INCARNATION = 4;
    private static final int NUMBER = 8;
    private static final int LENGTH = 12;
    private static final int PATTERN_PERIOD = 256;
    private static final ByteBuffer PATTERN = endlessPattern();

    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final Checker checker;

    NumberedMessages(Checker checker) {
        this.checker = checker;
    }

    /** Offers a message to the ring, and returns whether the ring has accepted it. */
    boolean send(Totem ring, NodeLog sender, int number, int bytes) {
        header.clear();
        header.putInt(0, sender.node).putInt(INCARNATION, sender.incarnation);
        header.putInt(NUMBER, number).putInt(LENGTH, bytes);
        return ring.multicast(MessageGroup.EXECUTIVE, header, pattern(sender.node, number, bytes - HEADER_BYTES));
    }

    /** Reports a damaged message to the checker. Returns whether the header is usable. */
    boolean verify(NodeLog receiver, int sender, ByteBuffer message) {
        int at = message.position();
        int length = message.remaining();
        if (length < HEADER_BYTES || message.getInt(at) != sender || message.getInt(at + LENGTH) != length) {
            checker.damaged(receiver, "a message of " + length + " bytes from " + sender + " with a wrong header");
            return false;
        }
        int number = number(message);
        int bytes = length - HEADER_BYTES;
        int changed = message.slice(at + HEADER_BYTES, bytes).mismatch(pattern(sender, number, bytes));
        if (changed >= 0) {
            checker.damaged(receiver, "message " + number + " of " + sender + " with byte " + changed + " changed");
        }
        return true;
    }

    static int incarnation(ByteBuffer message) {
        return message.getInt(message.position() + INCARNATION);
    }

    static int number(ByteBuffer message) {
        return message.getInt(message.position() + NUMBER);
    }

    private static ByteBuffer pattern(int node, int number, int bytes) {
        return PATTERN.slice((number * 7 + node) & (PATTERN_PERIOD - 1), bytes);
    }

    private static ByteBuffer endlessPattern() {
        ByteBuffer pattern = ByteBuffer.allocate(Totem.MAX_MESSAGE_BYTES + PATTERN_PERIOD);
        for (int i = 0; i < pattern.capacity(); i++) {
            pattern.put(i, (byte) (i * 31));
        }
        return pattern.asReadOnlyBuffer();
    }
}
