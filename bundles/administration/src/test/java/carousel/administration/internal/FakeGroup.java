package carousel.administration.internal;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A process group in memory, with one order for all, partitions, and a record of what was sent. */
final class FakeGroup implements AutoCloseable {
    record Sent(GroupMember sender, ByteBuffer bytes) {}

    final List<Sent> recorded = new CopyOnWriteArrayList<>();

    /** Called in the group's order before a message is delivered. */
    volatile Consumer<Sent> beforeDelivery = message -> {};

    private final ExecutorService order = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new ThreadPoolExecutor.DiscardPolicy());
    private final List<Session> sessions = new ArrayList<>();
    private volatile int isolatedNode;

    /** The process id is the same after a restart, as in a container. */
    CpgSession join(int nodeId, GroupListener listener) {
        Session session = new Session(new GroupMember(nodeId, 1), listener);
        order.execute(() -> {
            sessions.add(session);
            notifyChanges();
        });
        return session;
    }

    void isolate(int nodeId) {
        isolatedNode = nodeId;
        order.execute(this::notifyChanges);
    }

    void heal() {
        isolate(0);
    }

    boolean isInMajority(int nodeId) {
        return nodeId != isolatedNode;
    }

    CompletableFuture<Void> deliver(Sent message) {
        return CompletableFuture.runAsync(
                () -> {
                    beforeDelivery.accept(message);
                    notifyChanges();
                    sessions.stream()
                            .filter(session -> session.view.contains(message.sender))
                            .forEach(session ->
                                    session.listener.delivered(message.sender, message.bytes.asReadOnlyBuffer()));
                },
                order);
    }

    private void notifyChanges() {
        int isolated = isolatedNode;
        for (Session session : sessions) {
            List<GroupMember> before = session.view;
            session.view = sessions.stream()
                    .map(Session::self)
                    .filter(other -> (other.nodeId() == isolated) == (session.self.nodeId() == isolated))
                    .sorted()
                    .toList();
            if (!before.equals(session.view)) {
                session.listener.membershipChanged(new GroupChange(
                        AuthenticatedPeers.GROUP,
                        session.view,
                        without(before, session.view, GroupChange.Reason.NODEDOWN),
                        without(session.view, before, GroupChange.Reason.NODEUP)));
            }
        }
    }

    private static List<GroupChange.Changed> without(
            List<GroupMember> all, List<GroupMember> some, GroupChange.Reason reason) {
        return all.stream()
                .filter(member -> !some.contains(member))
                .map(member -> new GroupChange.Changed(member, reason))
                .toList();
    }

    @Override
    public void close() {
        order.shutdown();
    }

    private final class Session implements CpgSession {
        private final GroupMember self;
        private final GroupListener listener;
        private List<GroupMember> view = List.of();

        Session(GroupMember self, GroupListener listener) {
            this.self = self;
            this.listener = listener;
        }

        @Override
        public String group() {
            return AuthenticatedPeers.GROUP;
        }

        @Override
        public GroupMember self() {
            return self;
        }

        @Override
        public CompletableFuture<Void> joined() {
            return CompletableFuture.runAsync(() -> {}, order);
        }

        @Override
        public CompletableFuture<Void> multicast(ByteBuffer message) {
            recorded.add(new Sent(self, message));
            return deliver(new Sent(self, message));
        }

        @Override
        public boolean offer(ByteBuffer message) {
            return false;
        }

        @Override
        public void close() {
            order.execute(() -> {
                sessions.remove(this);
                notifyChanges();
            });
        }

        @Override
        public void abandon() {
            close();
        }
    }
}
