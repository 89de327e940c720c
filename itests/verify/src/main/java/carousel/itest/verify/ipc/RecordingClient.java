package carousel.itest.verify.ipc;

import carousel.api.ipc.IpcClient;
import carousel.api.loop.EventLoop;
import carousel.itest.doubles.DirectLoop;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** An IPC client that stores the messages it receives and runs event loop tasks immediately. */
public final class RecordingClient implements IpcClient {
    private static final int MAX_MESSAGE_BYTES = 1 << 20;
    private static final int PROCESS_ID = 4711;

    private final DirectLoop loop = new DirectLoop();
    private final List<ByteBuffer> responses = new ArrayList<>();
    private final List<ByteBuffer> events = new ArrayList<>();
    private boolean open = true;

    /** Returns the responses in order. The caller clears the list. */
    public List<ByteBuffer> responses() {
        return responses;
    }

    /** Returns the events in order. The caller clears the list. */
    public List<ByteBuffer> events() {
        return events;
    }

    @Override
    public int processId() {
        return PROCESS_ID;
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
        return MAX_MESSAGE_BYTES;
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public void respond(ByteBuffer response) {
        responses.add(copy(response, ByteBuffer.allocate(0)));
    }

    @Override
    public void send(ByteBuffer head, ByteBuffer tail) {
        events.add(copy(head, tail));
    }

    private static ByteBuffer copy(ByteBuffer head, ByteBuffer tail) {
        return ByteBuffer.allocate(head.remaining() + tail.remaining())
                .order(ByteOrder.nativeOrder())
                .put(head.duplicate())
                .put(tail.duplicate())
                .flip();
    }

    @Override
    public void resume() {
        // nothing is ever held back
    }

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
