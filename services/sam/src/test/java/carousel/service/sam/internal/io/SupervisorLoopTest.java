package carousel.service.sam.internal.io;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SupervisorLoopTest {
    private final SupervisorLoop loop = new SupervisorLoop();
    private final Pipe pipe = Pipe.open();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    SupervisorLoopTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        loop.close(() -> {});
        pipe.sink().close();
        pipe.source().close();
    }

    private void onMessage(Runnable task) throws IOException {
        loop.watch(pipe.source(), SelectionKey.OP_READ, () -> {
            pipe.source().read(ByteBuffer.allocate(1));
            task.run();
        });
    }

    private void sendMessage() {
        try {
            pipe.sink().write(ByteBuffer.allocate(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void runsTheTasksThatItsOwnThreadQueuesWithoutAnotherEvent() throws Exception {
        loop.execute(() -> loop.newTimer(() -> loop.execute(() -> events.add("after a timer")))
                .start(1_000_000));
        assertEquals("after a timer", events.take());

        onMessage(() -> loop.execute(() -> loop.execute(() -> events.add("after a message"))));
        sendMessage();
        assertEquals("after a message", events.take());
    }

    @Test
    void readsAHeartbeatBetweenTwoTimersThatAreDue() throws Exception {
        onMessage(() -> events.add("heartbeat"));
        loop.execute(() -> {
            loop.newTimer(this::sendMessage).start(-1_000_000_000);
            loop.newTimer(() -> events.add("timeout")).start(0);
        });

        assertEquals("heartbeat", events.take());
        assertEquals("timeout", events.take());
    }
}
