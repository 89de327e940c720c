package carousel.api.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SendQueueTest {
    private static final int MESSAGES = 50_000;

    @Test
    void limitsMessagesInFlightAndDrainsInOrderAfterFailures() {
        List<Integer> sent = new ArrayList<>();
        CompletableFuture<Void> result = new CompletableFuture<>();
        SendQueue queue = new SendQueue(message -> {
            sent.add(message.getInt(0));
            return result;
        });
        for (int i = 0; i < MESSAGES; i++) {
            queue.send(ByteBuffer.allocate(Integer.BYTES).putInt(0, i));
        }
        assertEquals(SendQueue.MAX_IN_FLIGHT, sent.size());

        // From now on, every send fails immediately, as in a closed session.
        result.completeExceptionally(new IllegalStateException("closed"));
        assertEquals(IntStream.range(0, MESSAGES).boxed().toList(), sent);
    }
}
