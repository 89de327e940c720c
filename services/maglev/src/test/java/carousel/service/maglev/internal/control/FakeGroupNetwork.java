package carousel.service.maglev.internal.control;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.InternalGroupChange;
import carousel.api.cpg.InternalGroupListener;
import carousel.api.cpg.JoinRequest;
import carousel.api.cpg.RingListener;
import carousel.itest.doubles.ManualLoop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** A process group on a ring that can be partitioned. Each partition delivers its messages in one order. */
public final class FakeGroupNetwork {
    private final ManualLoop loop;
    private final TreeMap<Integer, Session> sessions = new TreeMap<>();

    /** The partition of each node. */
    private final Map<Integer, Integer> partitions = new TreeMap<>();

    /** Whether later membership changes report a member of release 0.2.0. */
    boolean hasOldNodes;

    /** Creates an empty group. */
    public FakeGroupNetwork(ManualLoop loop) {
        this.loop = loop;
    }

    /** Returns a node's CPG service. */
    public Cpg at(int nodeId) {
        return new Groups(nodeId);
    }

    /** Puts these nodes, even if they join later, into one partition, and all others into another. */
    void partition(Set<Integer> others) {
        Map<Integer, List<GroupMember>> before = new TreeMap<>();
        sessions.forEach((node, session) -> before.put(node, members(node)));
        partitions.clear();
        others.forEach(node -> partitions.put(node, 1));
        sessions.forEach((node, session) ->
                notifyChange(node, before.getOrDefault(node, List.of()), Reason.NODEDOWN, Reason.NODEUP));
    }

    /** Simulates a crash of the node. */
    void kill(int nodeId) {
        change(() -> sessions.remove(nodeId), Reason.NODEDOWN);
    }

    /** Ends the node's session without a call of close. */
    void endSession(int nodeId) {
        GroupListener listener = listener(nodeId);
        change(() -> sessions.remove(nodeId), Reason.LEAVE);
        loop.execute(() -> listener.sessionEnded("it fell behind"));
    }

    /** An observer joins, which leaves the participants as they are. */
    void observe(GroupMember observer) {
        sessions.forEach((node, session) -> {
            List<GroupMember> all = new ArrayList<>(members(node));
            all.add(observer);
            InternalGroupChange change = new InternalGroupChange(
                    new GroupChange("maglev", members(node), List.of(), List.of()),
                    new GroupChange("maglev", all, List.of(), List.of(new Changed(observer, Reason.JOIN))),
                    false);
            loop.execute(() -> ((InternalGroupListener) session.listener).groupChanged(change));
        });
    }

    /** A client on an old node, which counts as a participant, and sends nothing. */
    void joinSilently(int nodeId) {
        change(() -> sessions.put(nodeId, new Session(nodeId, (sender, message) -> {})), Reason.JOIN);
    }

    /** A participant that answers the messages it receives. */
    void joinAndRespond(int nodeId, Function<ByteBuffer, Optional<ByteBuffer>> answers) {
        GroupListener listener = (sender, message) -> answers.apply(message).ifPresent(answer -> {
            var unused = Objects.requireNonNull(sessions.get(nodeId)).multicast(answer);
        });
        change(() -> sessions.put(nodeId, new Session(nodeId, listener)), Reason.JOIN);
    }

    private void change(Runnable what, Reason reason) {
        Map<Integer, List<GroupMember>> before = new TreeMap<>();
        sessions.forEach((node, session) -> before.put(node, members(node)));
        what.run();
        sessions.forEach((node, session) -> notifyChange(node, before.getOrDefault(node, List.of()), reason, reason));
    }

    private GroupListener listener(int node) {
        return Objects.requireNonNull(sessions.get(node)).listener;
    }

    private List<GroupMember> members(int node) {
        return sessions.keySet().stream()
                .filter(other -> partitions.getOrDefault(other, 0).equals(partitions.getOrDefault(node, 0)))
                .map(other -> new GroupMember(other, 100 + other))
                .toList();
    }

    private void notifyChange(int node, List<GroupMember> before, Reason left, Reason joined) {
        List<GroupMember> now = members(node);
        if (now.equals(before)) {
            return;
        }
        GroupChange change = new GroupChange(
                "maglev",
                now,
                before.stream()
                        .filter(member -> !now.contains(member))
                        .map(member -> new Changed(member, left))
                        .toList(),
                now.stream()
                        .filter(member -> !before.contains(member))
                        .map(member -> new Changed(member, joined))
                        .toList());
        if (listener(node) instanceof InternalGroupListener service) {
            loop.execute(() -> service.groupChanged(new InternalGroupChange(change, change, hasOldNodes)));
        }
    }

    private final class Session implements CpgSession {
        final int nodeId;
        final GroupListener listener;

        Session(int nodeId, GroupListener listener) {
            this.nodeId = nodeId;
            this.listener = listener;
        }

        @Override
        public String group() {
            return "maglev";
        }

        @Override
        public GroupMember self() {
            return new GroupMember(nodeId, 100 + nodeId);
        }

        @Override
        public CompletableFuture<Void> joined() {
            return CompletableFuture.completedFuture(null);
        }

        /** Delivers the message to the members that are in the sender's partition when the loop processes it. */
        @Override
        public CompletableFuture<Void> multicast(ByteBuffer message) {
            loop.execute(() -> {
                if (sessions.get(nodeId) == this) {
                    for (GroupMember member : members(nodeId)) {
                        GroupListener receiver = listener(member.nodeId());
                        loop.execute(() -> receiver.delivered(self(), message.asReadOnlyBuffer()));
                    }
                }
            });
            return joined();
        }

        @Override
        public boolean offer(ByteBuffer message) {
            throw new AssertionError("not asked for");
        }

        @Override
        public void close() {
            change(() -> sessions.remove(nodeId), Reason.LEAVE);
        }

        @Override
        public void abandon() {
            throw new AssertionError("not asked for");
        }
    }

    private final class Groups implements Cpg {
        private final int nodeId;

        Groups(int nodeId) {
            this.nodeId = nodeId;
        }

        @Override
        public CpgSession join(JoinRequest request, GroupListener listener) {
            Session session = new Session(nodeId, listener);
            change(() -> sessions.put(nodeId, session), Reason.JOIN);
            return session;
        }

        @Override
        public AutoCloseable trackRing(Executor executor, RingListener listener) {
            throw new AssertionError("not asked for");
        }

        @Override
        public CompletableFuture<SortedMap<GroupName, List<GroupMember>>> groups() {
            throw new AssertionError("not asked for");
        }

        @Override
        public CompletableFuture<List<GroupMember>> members(GroupName group) {
            throw new AssertionError("not asked for");
        }
    }
}
