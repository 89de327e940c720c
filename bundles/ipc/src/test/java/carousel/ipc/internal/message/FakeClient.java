package carousel.ipc.internal.message;

import carousel.api.ipc.IpcClient;
import carousel.api.loop.EventLoop;
import carousel.itest.doubles.ManualLoop;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** A client that records its messages and whose loop the test runs manually. */
public final class FakeClient implements IpcClient {
    private final ManualLoop loop = new ManualLoop();
    private final List<ByteBuffer> messages = new ArrayList<>();
    private boolean open = true;

    /** Creates a request of this size with empty fields. */
    public static ByteBuffer request(int id, int sizeBytes) {
        return ByteBuffer.allocate(sizeBytes)
                .order(ByteOrder.nativeOrder())
                .putInt(0, id)
                .putInt(8, sizeBytes);
    }

    /** Runs the loop's pending tasks. */
    public void runLoop() {
        loop.run();
    }

    /** Removes all responses and events, and returns their ids and error codes in order. */
    public List<String> taken() {
        List<String> lines = new ArrayList<>();
        for (ByteBuffer message : messages) {
            lines.add(message.getInt(0) + " " + message.getInt(16));
        }
        messages.clear();
        return lines;
    }

    /** Returns the messages that have not been removed yet. */
    public List<ByteBuffer> messages() {
        return messages;
    }

    /** The last message. */
    public ByteBuffer last() {
        return messages.get(messages.size() - 1);
    }

    @Override
    public int processId() {
        return 1;
    }

    @Override
    public int userId() {
        return 0;
    }

    @Override
    public int groupId() {
        return 0;
    }

    @Override
    public int maxMessageBytes() {
        return 1 << 20;
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public void respond(ByteBuffer answer) {
        messages.add(answer);
    }

    @Override
    public void send(ByteBuffer head, ByteBuffer tail) {
        messages.add(ByteBuffer.allocate(head.remaining() + tail.remaining())
                .order(ByteOrder.nativeOrder())
                .put(head.duplicate())
                .put(tail.duplicate())
                .flip());
    }

    @Override
    public void resume() {}

    @Override
    public boolean isCongested() {
        return false;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public void close() {
        open = false;
    }

    @Override
    public void setFlowGroup(Object key) {}
}
