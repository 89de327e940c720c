package carousel.service.cpg.internal;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.totem.Totem;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.service.NodeControl;
import carousel.api.service.RequestHeader;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Rings of services in one thread: what one sends, all of its ring get, in one order. Everything runs in {@link #run}. */
final class FakeRing {
    /** What a node believes to have, so that its limits are soon reached. */
    static final long HEAP_BYTES = 64 << 20;

    /** The software that a node appears to run, judging by its messages of a synchronisation. */
    enum Software {
        CAROUSEL(Set.of(0, 1, 2, 3, 5)),
        /** A release that has no limit of members. */
        WITHOUT_LIMIT(Set.of(0, 1, 2, 3, 5)),
        DAEMON(Set.of(0, 2, 3, 5));

        @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
        private final Set<Integer> services;

        Software(Set<Integer> services) {
            this.services = services;
        }
    }

    /** One node. */
    final class Node implements ServiceContext, EventLoop {
        final int id;
        final CpgService service;
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private final List<Runnable> slowTimers = new ArrayList<>();
        private @Nullable Ring ring;
        private boolean processing;
        Software software = Software.CAROUSEL;
        Set<String> largeGroups = Set.of();

        @Nullable
        NodeControl control;

        int messagesAllowed = Integer.MAX_VALUE;
        /** The rings since the last activation and what happens there: alike for nodes that stay together. */
        String phase = "none";
        /** Every phase so far. */
        final Set<String> phases = new HashSet<>();
        /** When the phase began, in deliveries. */
        long phaseSince;

        /** Of messages in one piece, by the number that they begin with. */
        final Map<Long, Arrival> arrivals = new HashMap<>();

        Node(int id, CpgService service) {
            this.id = id;
            this.service = service;
        }

        /** A session whose listener is called at once. */
        CpgSession join(String group, GroupListener listener) {
            return service.join(JoinRequest.of(group), listener, Runnable::run);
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
        public NodeControl control() {
            return Objects.requireNonNull(control, "Only datagrams need the node's control.");
        }

        @Override
        public Set<Integer> servicesOf(int nodeId) {
            Node member = ring == null ? null : ring.members.get(nodeId);
            return member == null ? Set.of() : member.software.services;
        }

        @Override
        public boolean isGroupLimited(String group) {
            return software == Software.CAROUSEL && !largeGroups.contains(group);
        }

        @Override
        public boolean isSynchronised() {
            return ring != null && ring.synchronised;
        }

        @Override
        public boolean multicast(ByteBuffer header, ByteBuffer payload) {
            return multicastAs(id, header, payload);
        }

        @Override
        public boolean multicastAs(int sender, ByteBuffer header, ByteBuffer payload) {
            Ring current = ring;
            if (messagesAllowed == 0 || current == null || !(current.synchronised || processing)) {
                return false;
            }
            messagesAllowed--;
            ByteBuffer message = ByteBuffer.allocate(header.remaining() + payload.remaining())
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .put(header.duplicate())
                    .put(payload.duplicate())
                    .flip();
            if (message.remaining() > Totem.MAX_MESSAGE_BYTES) {
                throw new IllegalArgumentException("message of " + message.remaining() + " bytes");
            }
            Sent sent = new Sent(sender, id, message);
            if (software == Software.DAEMON && function(sent) == CpgMessages.DOWNLIST) {
                message.putInt(20, 0); // the padding in which Carousel sets its flag
            }
            current.order.add(sent);
            return true;
        }

        @Override
        public void retainForeignSenders(Set<Integer> nodeIds) {
            Objects.requireNonNull(ring)
                    .held
                    .removeIf(sent -> sent.member() == id && sent.node() != id && !nodeIds.contains(sent.node()));
        }

        @Override
        public long nanoTime() {
            return 0;
        }

        @Override
        public boolean inEventLoop() {
            return true;
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public LoopTimer newTimer(Runnable task) {
            return new LoopTimer() { // fires behind the tasks that wait
                private boolean isRunning;

                @Override
                public void start(long delayNanos) {
                    isRunning = true;
                    (delayNanos < TimeUnit.SECONDS.toNanos(1) ? tasks : slowTimers).add(() -> {
                        if (isRunning) {
                            isRunning = false;
                            task.run();
                        }
                    });
                }

                @Override
                public void cancel() {
                    isRunning = false;
                }

                @Override
                public boolean isRunning() {
                    return isRunning;
                }
            };
        }

        /** Fires the timers that were started with a delay of a second or more. */
        void fireSlowTimers() {
            List<Runnable> due = List.copyOf(slowTimers);
            slowTimers.clear();
            due.forEach(Runnable::run);
        }

        private void enter(String what) {
            phase = what;
            phases.add(what);
            phaseSince = deliveries;
        }
    }

    /**
     * A message in the order of a ring.
     *
     * @param node whose it is: the member's that sent it, or a satellite's of that one
     */
    private record Sent(int node, int member, ByteBuffer message) {}

    /** When a node was delivered a message; its listeners hear it at the end of that turn. */
    record Arrival(String phase, long phaseSince, long index) {}

    private static final class Ring {
        final RingId id;
        final TreeMap<Integer, Node> members = new TreeMap<>();
        final Queue<Sent> order = new ArrayDeque<>();
        /** Taken by the ring before it changed: goes out after the synchronisation (D-6). */
        final List<Sent> held = new ArrayList<>();

        boolean synchronised;

        Ring(RingId id) {
            this.id = id;
        }
    }

    private final List<Node> nodes = new ArrayList<>();
    private final Map<GroupMember, Long> firstPieces = new HashMap<>();
    private long sequence;
    private long deliveries;

    Node node(int id) {
        return node(id, new CpgService(Runnable::run, new ListenerBacklog(HEAP_BYTES)));
    }

    /** A node whose service runs. */
    Node attached(int id) {
        Node node = node(id);
        node.service.attach(node);
        return node;
    }

    Node node(int id, CpgService service) {
        Node node = new Node(id, service);
        nodes.add(node);
        return node;
    }

    /** When the last long message of this sender began, in deliveries. */
    long firstPiece(GroupMember sender) {
        return firstPieces.getOrDefault(sender, 0L);
    }

    /** The node that a member runs on. */
    Node node(GroupMember member) {
        return nodes.stream()
                .filter(node -> node.id == member.nodeId())
                .findFirst()
                .orElseThrow();
    }

    /** Messages delivered in all rings so far. */
    long deliveries() {
        return deliveries;
    }

    /** Forms a ring of these nodes; those of one old ring come along together. */
    void form(Node... members) {
        Ring ring = begin(members);
        ring.members.values().forEach(node -> node.service.syncActivate());
        ring.synchronised = true;
        ring.order.addAll(ring.held);
        ring.held.clear();
        for (Node node : ring.members.values()) {
            node.enter("ring " + ring.id);
            node.service.synchronised();
        }
    }

    /** A ring that changes again before its synchronisation is complete. */
    void formWithoutSync(Node... members) {
        Ring ring = begin(members);
        ring.members.values().forEach(node -> node.service.syncAbort());
    }

    private Ring begin(Node... members) {
        sequence += 4;
        int lowest = Integer.MAX_VALUE;
        for (Node node : members) {
            lowest = Math.min(lowest, node.id);
        }
        Ring ring = new Ring(new RingId(lowest, sequence));
        TreeMap<Integer, List<Integer>> transitional = new TreeMap<>();
        for (Node node : members) {
            List<Integer> along = new ArrayList<>(List.of(node.id));
            for (Node other : members) {
                if (other != node && other.ring == node.ring && node.ring != null) {
                    along.add(other.id);
                }
            }
            along.sort(null);
            transitional.put(node.id, along);
        }
        for (Node node : members) {
            Ring old = node.ring;
            if (old != null) {
                old.members.remove(node.id);
                old.order.stream()
                        .filter(sent -> sent.member() == node.id && !isSync(sent))
                        .forEach(ring.held::add);
                old.held.stream().filter(sent -> sent.member() == node.id).forEach(ring.held::add);
                old.order.removeIf(sent -> sent.member() == node.id);
                old.held.removeIf(sent -> sent.member() == node.id);
            }
            node.ring = ring;
            ring.members.put(node.id, node);
            node.enter(node.phase + " > " + ring.id);
        }
        List<Integer> ids = List.copyOf(ring.members.keySet());
        for (Node node : ring.members.values()) {
            node.service.syncInit(transitional.getOrDefault(node.id, List.of()), ids, ring.id);
        }
        List<Node> unfinished = new ArrayList<>(ring.members.values());
        while (!unfinished.isEmpty()) {
            unfinished.removeIf(FakeRing::process);
            deliverAll(ring, Integer.MAX_VALUE);
        }
        return ring;
    }

    /** Runs one step of a node's synchronisation. Returns whether it was the last. */
    private static boolean process(Node node) {
        node.processing = true;
        boolean isFinished = node.service.syncProcess();
        node.processing = false;
        if (!isFinished && node.messagesAllowed == 0) {
            node.messagesAllowed++;
        }
        return isFinished;
    }

    private static boolean isSync(Sent sent) {
        int function = function(sent);
        return function == CpgMessages.DOWNLIST || function == CpgMessages.JOINLIST;
    }

    private static int function(Sent sent) {
        return sent.message().getInt(0) & 0xffff;
    }

    /** Runs until nothing is left to do. */
    void run() {
        boolean busy = true;
        while (busy) {
            busy = false;
            for (Node node : nodes) {
                busy |= deliver(node, Integer.MAX_VALUE);
                for (Runnable task = node.tasks.poll(); task != null; task = node.tasks.poll()) {
                    task.run();
                    busy = true;
                }
            }
        }
    }

    /** Delivers some messages of the node's ring. */
    boolean deliver(Node node, int count) {
        Ring ring = node.ring;
        return ring != null && ring.synchronised && deliverAll(ring, count);
    }

    /** Runs what waits on the node's loop. */
    void runTasks(Node node) {
        for (Runnable task = node.tasks.poll(); task != null; task = node.tasks.poll()) {
            task.run();
        }
    }

    private boolean deliverAll(Ring ring, int count) {
        int left = count;
        for (Sent sent = left > 0 ? ring.order.poll() : null;
                sent != null;
                sent = left > 0 ? ring.order.poll() : null) {
            left--;
            deliveries++;
            if (function(sent) == CpgMessages.MCAST) {
                for (Node node : ring.members.values()) {
                    node.arrivals.put(
                            CpgMessages.number(sent.message()), new Arrival(node.phase, node.phaseSince, deliveries));
                }
            }
            if (function(sent) == CpgMessages.PARTIAL
                    && CpgMessages.fragmentType(sent.message()) == CpgMessages.FIRST) {
                int processId = CpgMessages.processId(CpgMessages.PARTIAL, sent.message());
                firstPieces.put(new GroupMember(sent.node(), processId), deliveries);
            }
            for (Node node : List.copyOf(ring.members.values())) {
                ByteBuffer message = sent.message().duplicate().order(ByteOrder.LITTLE_ENDIAN);
                boolean ignoresMarks = node.software != Software.CAROUSEL
                        && RequestHeader.service(RequestHeader.id(message)) == CpgMessages.SERVICE_ID;
                node.service.deliver(
                        function(sent),
                        sent.node(),
                        ignoresMarks ? CpgMessages.unmarked(function(sent), message) : message);
            }
        }
        return left < count;
    }
}
