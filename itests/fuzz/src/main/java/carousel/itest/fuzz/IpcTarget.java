package carousel.itest.fuzz;

import carousel.api.ipc.IpcService;
import carousel.api.ipc.IpcSession;
import carousel.ipc.internal.server.SetupMessages;
import carousel.itest.verify.ipc.RecordingClient;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/**
 * Fuzzes the requests of one IPC client. The first byte selects the service or the connection setup message. Each
 * request is prefixed with one byte for its id, one for the node's reaction and two for its length after the header.
 */
public final class IpcTarget {
    /** The services in the order of the first byte. */
    static final List<String> SERVICES = List.of("cmap", "cfg", "cpg", "quorum", "votequorum");

    private static final int REQUEST_HEADER_BYTES = 16;
    private static final int RESPONSE_HEADER_BYTES = 24;
    private static final int SIZE = 8;

    /** The request without a response: a CPG multicast. */
    private static final int CPG_MULTICAST = 2;

    /**
     * The largest response, a cmap value, may have the maximum message size. The rest allows for intermediate buffers.
     */
    private static final long MAX_ALLOCATED_BYTES = 8L << 20;

    private static final ThreadMXBean MEMORY = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private IpcTarget() {}

    /** Called by the fuzzer. */
    public static void fuzzerTestOneInput(byte[] bytes) {
        Input input = new Input(bytes);
        int first = input.nextByte();
        int chosen = first % (SERVICES.size() + 1);
        if (chosen == SERVICES.size()) {
            begin(input);
        } else {
            byte[] requests = input.rest();
            long allocated = serve(SERVICES.get(chosen), new Input(requests));
            if (allocated > MAX_ALLOCATED_BYTES) {
                // classes are loaded the first time only
                allocated = serve(SERVICES.get(chosen), new Input(requests));
            }
            Violation.require(
                    allocated <= MAX_ALLOCATED_BYTES,
                    SERVICES.get(chosen) + " allocates " + allocated + " bytes for one request");
        }
    }

    /** Checks that the setup message is either accepted or rejected with a reason. */
    private static void begin(Input input) {
        ByteBuffer request = ByteBuffer.allocate(SetupMessages.REQUEST_BYTES).order(ByteOrder.nativeOrder());
        request.put(0, input.next(SetupMessages.REQUEST_BYTES));
        if (SetupMessages.validate(request) == null) {
            ByteBuffer welcome = SetupMessages.welcome(0, "/a", "/b", "/c", SetupMessages.maxMessageBytes(request));
            Violation.require(
                    welcome.getInt(SIZE) == welcome.limit(),
                    "the size field of the setup response differs from its length");
        }
    }

    /** Serves all requests and returns the largest allocation of a single request, in bytes. */
    private static long serve(String name, Input input) {
        long maxAllocated = 0;
        RecordingClient client = new RecordingClient();
        FakeServices services = new FakeServices();
        IpcService service = services.service(name);
        IpcSession session = service.connected(client);
        while (input.hasMore() && client.isOpen()) {
            int id = input.nextByte();
            services.decide(input.nextByte());
            byte[] body = input.next(input.nextShort());
            int smallest = service.smallestRequestBytes(id);
            if (smallest == IpcService.UNKNOWN_REQUEST) {
                continue; // the server answers that for all services
            }
            ByteBuffer request = ByteBuffer.allocate(Math.max(smallest, REQUEST_HEADER_BYTES + body.length))
                    .order(ByteOrder.nativeOrder());
            request.putInt(0, id).putInt(SIZE, request.limit()).put(REQUEST_HEADER_BYTES, body);
            maxAllocated = Math.max(maxAllocated, request(session, client, services, name + " " + id, id, request));
        }
        session.closed();
        services.settle();
        return maxAllocated;
    }

    private static long request(
            IpcSession session,
            RecordingClient client,
            FakeServices services,
            String description,
            int id,
            ByteBuffer request) {
        client.responses().clear();
        client.events().clear();
        long before = MEMORY.getCurrentThreadAllocatedBytes();
        IpcSession.Progress progress = session.request(id, request);
        long allocated = MEMORY.getCurrentThreadAllocatedBytes() - before;
        if (progress == IpcSession.Progress.RESPONSE_PENDING) {
            services.settle();
        }
        boolean isAnswered = progress != IpcSession.Progress.NO_CAPACITY && !description.equals("cpg " + CPG_MULTICAST);
        int expected = isAnswered ? 1 : 0;
        Violation.require(
                client.responses().size() == expected,
                description + " ends with " + progress + " and has "
                        + client.responses().size() + " answers");
        client.responses().forEach(answer -> check(description, answer, client.maxMessageBytes()));
        client.events().forEach(event -> check(description, event, client.maxMessageBytes()));
        return allocated;
    }

    private static void check(String description, ByteBuffer message, int maxBytes) {
        int length = message.limit();
        Violation.require(
                length >= RESPONSE_HEADER_BYTES && length <= maxBytes && message.getInt(SIZE) == length,
                description + " produces a message of " + length + " bytes whose size field is "
                        + message.getInt(SIZE));
    }
}
