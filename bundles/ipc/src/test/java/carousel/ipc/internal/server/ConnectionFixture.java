package carousel.ipc.internal.server;

import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.api.CorosyncStatus;
import carousel.api.internal.os.RegionPool;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcService;
import carousel.api.ipc.IpcSession;
import carousel.itest.doubles.FakeAllocator;
import carousel.itest.doubles.ManualLoop;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/** A client connection with in-memory channels, a fake service and a manual loop. */
abstract class ConnectionFixture {
    static final long CLIENT_LIMIT_BYTES = 64 << 10;
    static final int MAX_BYTES = 1000;

    final ManualLoop loop = new ManualLoop(100);
    final FakeChannels channels = new FakeChannels();
    final List<ClientConnection> gone = new ArrayList<>();
    final FakeAllocator allocator = new FakeAllocator();
    int announced;
    boolean hungUp;
    final EventBacklog backlog = backlog(CLIENT_LIMIT_BYTES, 1 << 20);
    final FakeService service = new FakeService();
    final ConnectionStatistics statistics = new ConnectionStatistics("stats.ipcs.service9.1.0x1.", "test");
    final ClientConnection connection = connect(backlog);

    EventBacklog backlog(long clientBytes, long totalBytes) {
        return new EventBacklog(
                loop, new BacklogLimits(clientBytes, totalBytes), new EventMemory(new RegionPool(allocator, 0, loop)));
    }

    ClientConnection connect(EventBacklog backlog) {
        return connect(backlog, channels);
    }

    ClientConnection connect(EventBacklog backlog, ClientChannels channels) {
        ClientConnection made = new ClientConnection(
                service,
                new ClientIdentity(1, 0, 0, MAX_BYTES),
                loop,
                channels,
                new ClientConnection.Setup() {
                    @Override
                    public void announceEvent() {
                        announced++;
                    }

                    @Override
                    public void close() {
                        hungUp = true;
                    }
                },
                backlog,
                statistics,
                gone::add);
        made.begin();
        return made;
    }

    /** A request with some bytes behind its header. */
    static ByteBuffer request(int id, int length) {
        return ByteBuffer.allocate(length)
                .order(ByteOrder.nativeOrder())
                .putInt(0, id)
                .putInt(8, length);
    }

    void sendRequest(int... ids) {
        for (int id : ids) {
            channels.requests.add(request(id, 16));
        }
        connection.requestsAvailable();
    }

    static ByteBuffer response(int id) {
        return response(id, 1);
    }

    static ByteBuffer response(int id, int error) {
        return ByteBuffer.allocate(24)
                .order(ByteOrder.nativeOrder())
                .putInt(0, id)
                .putInt(8, 24)
                .putInt(16, error);
    }

    static ByteBuffer event(int length) {
        return ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
    }

    final class FakeService implements IpcService {
        static final int LONG_REQUEST = 5;
        /** The last fragment of a message that a membership change has interrupted. */
        static final int INTERRUPTED = 6;

        final List<Integer> served = new ArrayList<>();
        IpcSession.Progress progress = IpcSession.Progress.DONE;
        boolean respondsImmediately;
        /** Each request sends a message of this size back to the client, unless the client is congested. */
        int echoBytes;

        boolean isSendQueueFull;
        boolean failing;
        boolean closing;
        boolean channelsWereClosed;
        int closed;

        @Override
        public String name() {
            return "fake";
        }

        @Override
        public int id() {
            return 9;
        }

        @Override
        public int smallestRequestBytes(int requestId) {
            return requestId == LONG_REQUEST ? 32 : requestId > 0 ? 16 : UNKNOWN_REQUEST;
        }

        @Override
        public IpcSession connected(IpcClient client) {
            return new IpcSession() {
                @Override
                public Progress request(int requestId, ByteBuffer request) {
                    served.add(requestId);
                    if (echoBytes > 0) {
                        if (requestId == INTERRUPTED) {
                            client.respond(response(requestId, CorosyncStatus.INTERRUPT.number()));
                            return Progress.DONE;
                        }
                        if (client.isCongested() || isSendQueueFull) {
                            return Progress.NO_CAPACITY;
                        }
                        client.send(event(echoBytes), event(0));
                        return Progress.DONE;
                    }
                    if (failing) {
                        throw new IllegalStateException("wanted");
                    }
                    if (closing) {
                        client.close();
                        channelsWereClosed = channels.closed;
                    }
                    if (progress == Progress.DONE || respondsImmediately) {
                        client.respond(response(requestId));
                    }
                    return progress;
                }

                @Override
                public void closed() {
                    closed++;
                }
            };
        }
    }

    static final class FakeChannels implements ClientChannels {
        final Queue<ByteBuffer> requests = new ArrayDeque<>();
        final List<String> responses = new ArrayList<>();
        final List<Integer> events = new ArrayList<>();
        final List<Integer> flow = new ArrayList<>();
        int eventCapacity = 100;
        int tries;
        int requestsAtResponse;
        boolean eventsRead;
        boolean broken;
        boolean closed;

        @Override
        public Names names() {
            return new Names(1, "", "", "");
        }

        @Override
        public ByteBuffer nextRequest() throws ProtocolException {
            if (broken) {
                throw new ProtocolException("wanted");
            }
            return requests.peek();
        }

        @Override
        public void requestDone() {
            requests.remove();
        }

        @Override
        public void respond(ByteBuffer response) {
            requestsAtResponse = requests.size();
            responses.add(response.getInt(0) + ":" + response.getInt(16));
        }

        @Override
        public boolean send(ByteBuffer head, ByteBuffer tail) {
            tries++;
            if (eventCapacity == 0) {
                return false;
            }
            eventCapacity--;
            events.add(head.remaining() + tail.remaining());
            return true;
        }

        @Override
        public boolean areEventsRead() {
            return eventsRead;
        }

        @Override
        public boolean announcesEvents() {
            return true;
        }

        @Override
        public void flowControl(int word) {
            flow.add(word);
        }

        @Override
        public void close() {
            assertFalse(closed, "what was mapped is gone");
            closed = true;
        }
    }
}
