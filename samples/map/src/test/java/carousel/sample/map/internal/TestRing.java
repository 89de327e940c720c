package carousel.sample.map.internal;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.service.NodeControl;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;

/**
 * Simulates nodes that run the service in one or more rings, with totally ordered delivery within each ring. Everything
 * runs on the test's thread.
 */
final class TestRing {
    private static final int HEADER_BYTES = 16;

    private final TreeMap<Integer, Node> nodes = new TreeMap<>();
    private long sequence = 4;

    /** One node, which provides the context and the event loop for its service. */
    final class Node implements ServiceContext, EventLoop {
        final int id;
        final MapService service = new MapService();
        List<Integer> members = List.of();
        private boolean synchronised;
        private boolean processing;

        /** The number of further messages that the ring accepts. */
        int capacity = Integer.MAX_VALUE;

        long sentBytes;

        Node(int id) {
            this.id = id;
            service.attach(this);
        }

        @Override
        public int nodeId() {
            return id;
        }

        @Override
        public EventLoop loop() {
            return this;
        }

        @Override
        public boolean isSynchronised() {
            return synchronised;
        }

        @Override
        public boolean multicast(ByteBuffer header, ByteBuffer payload) {
            if (!synchronised && !processing || capacity == 0) {
                return false;
            }
            capacity--;
            sentBytes += header.remaining();
            ByteBuffer copy = ByteBuffer.allocate(header.remaining())
                    .put(header.duplicate())
                    .flip();
            queues.computeIfAbsent(members, ring -> new ArrayDeque<>()).add(new Message(id, copy));
            return true;
        }

        @Override
        public NodeControl control() {
            throw new AssertionError("not used");
        }

        @Override
        public long nanoTime() {
            throw new AssertionError("not used");
        }

        @Override
        public boolean inEventLoop() {
            return true;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public LoopTimer newTimer(Runnable task) {
            throw new AssertionError("not used");
        }
    }

    private record Message(int sender, ByteBuffer bytes) {}

    private final TreeMap<List<Integer>, Deque<Message>> queues =
            new TreeMap<>((one, other) -> one.toString().compareTo(other.toString()));

    TestRing(int count) {
        for (int id = 1; id <= count; id++) {
            nodes.put(id, new Node(id));
        }
    }

    Node node(int id) {
        return nodes.get(id);
    }

    /** Restarts a node with an empty map. */
    void restart(int id) {
        nodes.get(id).service.detach();
        nodes.put(id, new Node(id));
    }

    /** Delivers all messages that are in flight in a ring. */
    void deliver(Integer... members) {
        Deque<Message> queue = queues.computeIfAbsent(List.of(members), ring -> new ArrayDeque<>());
        for (Message next = queue.poll(); next != null; next = queue.poll()) {
            for (int id : members) {
                ByteBuffer message = next.bytes().duplicate().order(ByteOrder.LITTLE_ENDIAN);
                int function = message.getInt(0) & 0xffff;
                if (message.getInt(0) >>> HEADER_BYTES != MapMessages.SERVICE_ID
                        || message.getInt(8) != message.limit()) {
                    throw new AssertionError("a wrong header");
                }
                nodes.get(id).service.deliver(function, next.sender(), message);
            }
        }
    }

    /** Forms a ring of these nodes and starts its synchronisation. */
    void begin(Integer... members) {
        sequence += 4;
        for (int id : members) {
            Node node = nodes.get(id);
            node.synchronised = false;
            List<Integer> transitional =
                    node.members.stream().filter(List.of(members)::contains).toList();
            node.members = List.of(members);
            node.service.syncInit(transitional, List.of(members), new RingId(members[0], sequence));
        }
        queues.remove(List.of(members));
    }

    /** Lets each member send its state, and delivers it before the next member's turn. */
    void process(Integer... members) {
        for (int id : members) {
            Node node = nodes.get(id);
            node.processing = true;
            while (!node.service.syncProcess()) {
                deliver(members);
                node.capacity = 1; // The next visit of the token allows one more message.
            }
            node.processing = false;
            deliver(members);
        }
    }

    void activate(Integer... members) {
        for (int id : members) {
            nodes.get(id).service.syncActivate();
        }
        for (int id : members) {
            Node node = nodes.get(id);
            node.synchronised = true;
            node.capacity = Integer.MAX_VALUE;
            node.service.synchronised();
        }
        deliver(members);
    }

    void abort(Integer... members) {
        for (int id : members) {
            nodes.get(id).service.syncAbort();
        }
    }

    void form(Integer... members) {
        begin(members);
        process(members);
        activate(members);
    }

    /** Delivers arbitrary bytes to all nodes. */
    void inject(int sender, int function, byte[] bytes) {
        nodes.values().forEach(node -> node.service.deliver(function, sender, ByteBuffer.wrap(bytes)));
    }
}
