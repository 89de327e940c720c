package carousel.blocks;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.cpg.RingListener;
import carousel.api.totem.RingId;
import carousel.blocks.internal.replication.Environment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/**
 * Simulates one process group on one thread, with the guarantees of docs/cpg.md. A seed decides everything else: when
 * members send, how far each member has got, and which of a failed ring's last messages each partition receives. As in
 * Totem, a partition may receive its own members' messages after a gap.
 */
public final class SimulatedGroup {
    private static final int RING_STEP = 4;

    /** An entry in a ring's total order. */
    private record Event(Session sender, Kind kind, ByteBuffer bytes) {}

    private enum Kind {
        JOIN,
        LEAVE,
        MESSAGE
    }

    /** A set of nodes that can reach each other. */
    private static final class Ring {
        final long sequence;
        final Set<Integer> nodes;
        final List<Event> order = new ArrayList<>();

        /** The group's members at the time the ring was formed. */
        final Set<GroupMember> joinedAtStart = new TreeSet<>();

        Ring(long sequence, Set<Integer> nodes) {
            this.sequence = sequence;
            this.nodes = nodes;
        }

        RingId id() {
            return new RingId(nodes.iterator().next(), sequence);
        }
    }

    private final Random random;
    private final Set<Session> sessions = new LinkedHashSet<>();
    private List<Ring> rings;
    private final List<Runnable> tasks = new ArrayList<>();
    private int lastProcess = 100;
    private double lossProbability;
    private final SimulatedThreads threads;

    public SimulatedGroup(long seed, int nodes) {
        random = new Random(seed);
        threads = new SimulatedThreads(random);
        Set<Integer> all = new TreeSet<>();
        for (int node = 1; node <= nodes; node++) {
            all.add(node);
        }
        rings = List.of(new Ring(RING_STEP, all));
    }

    /** Returns a node's service. Each join simulates a separate process. */
    public Cpg cpg(int node) {
        return new Node(node, () -> ++lastProcess);
    }

    /** Returns the service of a node whose process always has the same id, as in a container. */
    public Cpg cpg(int node, int processId) {
        return new Node(node, () -> processId);
    }

    /** Returns the simulated time. It passes only in {@link #advance}. */
    public long clockMillis() {
        return threads.clockMillis();
    }

    /** Returns the threads and timers of a process with a heap of 256 MiB. */
    public Environment environment() {
        return threads.newProcess(256 << 20);
    }

    /** Returns the threads and timers of all processes. */
    public SimulatedThreads threads() {
        return threads;
    }

    /** Lets time pass, and runs all actions that are pending or become due. */
    public void advance(long millis) {
        long endMillis = clockMillis() + millis;
        do {
            settle();
        } while (threads.runNextTimer(endMillis));
    }

    /** Makes each member miss this share of the other members' messages, which the real service never does. */
    public void loseMessages(double probability) {
        lossProbability = probability;
    }

    /** Returns an executor that runs tasks in later steps, in random order. */
    public Executor executor() {
        return tasks::add;
    }

    private Ring ring(int node) {
        return rings.stream()
                .filter(ring -> ring.nodes.contains(node))
                .findFirst()
                .orElseThrow();
    }

    /** Runs one randomly chosen pending action. Returns false if there is none. */
    public boolean step() {
        List<Runnable> possible = new ArrayList<>();
        for (Session session : sessions) {
            Ring ring = ring(session.node);
            if (!session.unsent.isEmpty()) {
                possible.add(() -> ring.order.add(session.unsent.remove()));
            }
            if (session.deliveredCount < ring.order.size()) {
                possible.add(() -> session.deliver(ring.order.get(session.deliveredCount++)));
            }
            if (!session.calls.isEmpty()) {
                possible.add(() -> session.calls.remove().run());
            }
        }
        threads.addRunnable(possible);
        if (!tasks.isEmpty()) {
            possible.add(() -> tasks.remove(random.nextInt(tasks.size())).run());
        }
        if (possible.isEmpty()) {
            return false;
        }
        possible.get(random.nextInt(possible.size())).run();
        return true;
    }

    /** Runs steps until no action is pending. */
    public void settle() {
        for (int i = 0; step(); i++) {
            if (i > 1_000_000) {
                throw new AssertionError("The group is still active after a million steps");
            }
        }
    }

    /** Replaces the current rings with the given partitions, in one step. */
    public void change(Collection<Set<Integer>> partitions) {
        List<Ring> before = rings;
        List<Ring> after = new ArrayList<>();
        for (Set<Integer> partition : partitions) {
            long highest = 0;
            for (Ring old : before) {
                Set<Integer> together = new TreeSet<>(old.nodes);
                together.retainAll(partition);
                if (!together.isEmpty()) {
                    highest = Math.max(highest, old.sequence);
                    finish(old, together);
                }
            }
            after.add(new Ring(highest + RING_STEP, new TreeSet<>(partition)));
        }
        rings = after;
        for (Session session : sessions) {
            session.deliveredCount = 0;
            if (session.joined) {
                ring(session.node).joinedAtStart.add(session.self);
            }
        }
        sessions.forEach(session -> session.enter(ring(session.node)));
    }

    /** Runs some steps, and sometimes partitions or heals a group of three nodes. */
    public void stepWithRandomPartitions(Random source) {
        List<List<Set<Integer>>> layouts = List.of(
                List.of(Set.of(1, 2, 3)),
                List.of(Set.of(1), Set.of(2, 3)),
                List.of(Set.of(2), Set.of(1, 3)),
                List.of(Set.of(1), Set.of(2), Set.of(3)));
        for (int steps = source.nextInt(40); steps > 0; steps--) {
            step();
        }
        if (source.nextInt(4) == 0) {
            change(layouts.get(source.nextInt(layouts.size())));
        }
    }

    /** Delivers the same last messages of the old ring to all members that stay together. */
    private void finish(Ring old, Set<Integer> together) {
        List<Session> staying = sessions.stream()
                .filter(session -> together.contains(session.node))
                .toList();
        int furthest = staying.stream()
                .mapToInt(session -> session.deliveredCount)
                .max()
                .orElse(0);
        int gap = furthest + random.nextInt(old.order.size() - furthest + 1);
        for (Session session : staying) {
            for (int i = session.deliveredCount; i < old.order.size(); i++) {
                Event event = old.order.get(i);
                if (i < gap || together.contains(event.sender().node)) {
                    session.deliver(event);
                }
            }
        }
    }

    /** Kills a node's processes. The other members see them leave in the ring's order. */
    public void kill(int node) {
        for (Session session : List.copyOf(sessions)) {
            if (session.node == node) {
                sessions.remove(session);
                ring(node).order.add(new Event(session, Kind.LEAVE, ByteBuffer.allocate(0)));
            }
        }
    }

    private final class Node implements Cpg {
        private final int node;
        private final IntSupplier processIds;

        Node(int node, IntSupplier processIds) {
            this.processIds = processIds;
            this.node = node;
        }

        @Override
        public CpgSession join(JoinRequest request, GroupListener listener) {
            Session session = new Session(node, processIds.getAsInt(), listener);
            sessions.add(session);
            session.deliveredCount = ring(node).order.size();
            session.unsent.add(new Event(session, Kind.JOIN, ByteBuffer.allocate(0)));
            return session;
        }

        @Override
        public AutoCloseable trackRing(Executor executor, RingListener listener) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<SortedMap<GroupName, List<GroupMember>>> groups() {
            return CompletableFuture.completedFuture(new TreeMap<>());
        }

        @Override
        public CompletableFuture<List<GroupMember>> members(GroupName group) {
            return CompletableFuture.completedFuture(List.of());
        }
    }

    private final class Session implements CpgSession {
        final int node;
        final GroupMember self;
        final GroupListener listener;
        final Deque<Event> unsent = new ArrayDeque<>();
        final Deque<Runnable> calls = new ArrayDeque<>();
        final TreeSet<GroupMember> members = new TreeSet<>();

        /** The number of the ring's events that this session has received. */
        int deliveredCount;

        boolean joined;
        boolean isClosed;

        Session(int node, int process, GroupListener listener) {
            this.node = node;
            self = new GroupMember(node, process);
            this.listener = listener;
        }

        void deliver(Event event) {
            GroupMember sender = event.sender().self;
            if (event.kind() == Kind.JOIN && event.sender() == this) {
                joined = true;
                members.addAll(membersBefore());
            }
            if (!joined) {
                return;
            }
            switch (event.kind()) {
                case JOIN -> {
                    if (members.add(sender)) {
                        notifyMembership(List.of(), List.of(new Changed(sender, Reason.JOIN)));
                    }
                    if (event.sender() == this) {
                        Ring ring = ring(node);
                        calls.add(() -> listener.ringChanged(ring.id(), List.copyOf(ring.nodes)));
                    }
                }
                case LEAVE -> {
                    if (members.remove(sender)) {
                        notifyMembership(List.of(new Changed(sender, Reason.LEAVE)), List.of());
                    }
                    joined = event.sender() != this;
                }
                case MESSAGE -> {
                    if (event.sender() == this || lossProbability == 0 || random.nextDouble() >= lossProbability) {
                        calls.add(() -> listener.delivered(sender, event.bytes().asReadOnlyBuffer()));
                    }
                }
            }
        }

        /** Returns the group's members at the position of this session's join. */
        private Set<GroupMember> membersBefore() {
            Ring ring = ring(node);
            Set<GroupMember> before = new TreeSet<>(ring.joinedAtStart);
            for (Event event : ring.order) {
                if (event.sender() == this) {
                    break;
                }
                if (event.kind() == Kind.JOIN) {
                    before.add(event.sender().self);
                } else if (event.kind() == Kind.LEAVE) {
                    before.remove(event.sender().self);
                }
            }
            return before;
        }

        private void notifyMembership(List<Changed> left, List<Changed> arrived) {
            GroupChange change = new GroupChange("group", List.copyOf(members), left, arrived);
            calls.add(() -> listener.membershipChanged(change));
        }

        /** Reports a new ring: first the members that left, then those that joined, then the ring itself. */
        void enter(Ring ring) {
            if (!joined) {
                return;
            }
            Set<GroupMember> ringMembers = ring.joinedAtStart;
            List<Changed> left = members.stream()
                    .filter(member -> !ringMembers.contains(member))
                    .map(member -> new Changed(member, Reason.NODEDOWN))
                    .toList();
            members.retainAll(ringMembers);
            if (!left.isEmpty()) {
                notifyMembership(left, List.of());
            }
            List<Changed> arrived = ringMembers.stream()
                    .filter(members::add)
                    .map(member -> new Changed(member, Reason.NODEUP))
                    .toList();
            if (!arrived.isEmpty()) {
                notifyMembership(List.of(), arrived);
            }
            calls.add(() -> listener.ringChanged(ring.id(), List.copyOf(ring.nodes)));
        }

        @Override
        public String group() {
            return "group";
        }

        @Override
        public GroupMember self() {
            return self;
        }

        @Override
        public CompletableFuture<Void> joined() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> multicast(ByteBuffer message) {
            ByteBuffer copy = ByteBuffer.allocate(message.remaining())
                    .put(message.duplicate())
                    .flip();
            if (!isClosed) {
                unsent.add(new Event(this, Kind.MESSAGE, copy));
            }
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public boolean offer(ByteBuffer message) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                unsent.add(new Event(this, Kind.LEAVE, ByteBuffer.allocate(0)));
            }
        }

        @Override
        public void abandon() {
            close();
        }

        @Override
        public String toString() {
            return self + " of " + members.stream().map(GroupMember::toString).collect(Collectors.joining(" "));
        }
    }
}
