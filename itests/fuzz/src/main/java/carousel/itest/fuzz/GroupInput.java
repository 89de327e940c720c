package carousel.itest.fuzz;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** The input format of the targets that receive group messages: a step byte, a 16-bit length and a message, repeated. */
public final class GroupInput {
    /** Handles one step. The target defines what the step byte means; 0 always delivers the message from a peer. */
    public interface Steps {
        void take(int step, ByteBuffer message);
    }

    private GroupInput() {}

    /** Calls the handler for each step of an input. */
    public static void play(byte[] bytes, Steps steps) {
        Input input = new Input(bytes);
        while (input.hasMore()) {
            int step = input.nextByte();
            steps.take(step, ByteBuffer.wrap(input.next(input.nextShort())).asReadOnlyBuffer());
        }
    }

    /** Returns the input in which a peer sends these messages. */
    public static byte[] of(ByteBuffer... messages) {
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        for (ByteBuffer message : messages) {
            input.writeBytes(ByteBuffer.allocate(3 + message.remaining())
                    .put((byte) 0)
                    .putShort((short) message.remaining())
                    .put(message.duplicate())
                    .array());
        }
        return input.toByteArray();
    }
}
