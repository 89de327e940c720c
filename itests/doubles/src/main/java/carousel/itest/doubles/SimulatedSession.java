package carousel.itest.doubles;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.DatagramListener;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupChange;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.itest.doubles.SimulatedGroup.Ring;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A member of a {@link SimulatedGroup}, with its unsent messages and its listener's backlog. */
final class SimulatedSession implements PartialSession {
    /** An entry in a ring's total order. */
    sealed interface Event {
        SimulatedSession sender();
    }

    record Join(SimulatedSession sender) implements Event {}

    record Leave(SimulatedSession sender, Reason reason) implements Event {}

    record Message(SimulatedSession sender, ByteBuffer bytes, boolean isForObservers, CompletableFuture<Void> accepted)
            implements Event {}

    private static final long TOLERATED_PAUSE_MILLIS = 3000;

    final SimulatedNode node;
    final GroupName groupName;

    /** Whether the session's node has received its leave. */
    boolean hasLeft;

    private final SimulatedGroup simulation;
    private final GroupMember self;
    private final JoinRequest request;
    private final GroupListener listener;
    private final boolean isGroupInternal;
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final Queue<Message> unsent = new ArrayDeque<>();
    private final Queue<Runnable> calls = new ArrayDeque<>();
    private List<GroupMember> reportedParticipants = List.of();
    private boolean isJoinSent;
    private boolean isJoinDelivered;
    private boolean isClosed;

    /** Whether the listener receives no further events. */
    private boolean isSilent;

    private boolean isInCallback;
    private boolean wasOfferRejected;

    SimulatedSession(
            SimulatedGroup simulation,
            SimulatedNode node,
            GroupMember self,
            JoinRequest request,
            GroupListener listener) {
        this.simulation = simulation;
        this.node = node;
        this.self = self;
        this.request = request;
        this.listener = listener;
        groupName = request.group();
        isGroupInternal = InternalGroup.named(groupName).isPresent();
    }

    boolean isOpen() {
        return !isClosed;
    }

    boolean isFinished() {
        return calls.isEmpty() && (hasLeft || isSilent);
    }

    private boolean isParticipant() {
        return isGroupInternal && listener instanceof InternalGroupListener;
    }

    private boolean canSend() {
        return isJoinDelivered && !node.isSendingBlocked && !node.isStalled();
    }

    void addActions(List<Runnable> possible, Consumer<Runnable> outsideLock) {
        if (!isJoinSent && !isClosed && !node.isStalled()) {
            possible.add(() -> {
                isJoinSent = true;
                node.ring.order().add(new Join(this));
            });
        }
        if (canSend() && !unsent.isEmpty()) {
            possible.add(this::sendNext);
        }
        if (canSend() && unsent.isEmpty() && wasOfferRejected) {
            possible.add(() -> {
                wasOfferRejected = false;
                call(listener::sendQueueAvailable);
            });
        }
        if (!calls.isEmpty() && !isInCallback) {
            possible.add(() -> outsideLock.accept(nextCallback()));
        }
    }

    private void sendNext() {
        Message message = unsent.remove();
        node.ring.order().add(message);
        simulation.executor().execute(() -> message.accepted().complete(null));
    }

    private Runnable nextCallback() {
        Runnable call = calls.remove();
        isInCallback = true;
        Executor chosen = request.loop() != null ? request.loop() : request.executor();
        Executor executor = chosen != null ? chosen : Runnable::run;
        return () -> executor.execute(() -> {
            try {
                call.run();
            } finally {
                simulation.update(() -> isInCallback = false);
            }
        });
    }

    private void call(Runnable callback) {
        if (!isSilent) {
            calls.add(callback);
        }
    }

    void joinDelivered() {
        isJoinDelivered = true;
        simulation.executor().execute(() -> joined.complete(null));
        if (request.currentRing()) {
            reportRing();
        }
    }

    void reportRing() {
        Ring ring = node.ring;
        call(() -> listener.ringChanged(ring.id(), ring.members()));
    }

    void receive(Message message) {
        SimulatedSession sender = message.sender();
        boolean isFromParticipant = sender.isParticipant() && !message.isForObservers();
        if (isFromParticipant == isParticipant() && (sender.equals(this) || !simulation.losesMessage())) {
            GroupMember from = message.isForObservers() ? new GroupMember(sender.node.id, 0) : sender.self;
            call(() -> listener.delivered(from, message.bytes().asReadOnlyBuffer()));
        }
    }

    void receiveDatagram(GroupMember sender, ByteBuffer bytes) {
        if (isJoinDelivered && supportsDatagrams()) {
            call(() -> ((DatagramListener) listener).datagramReceived(sender, bytes.asReadOnlyBuffer()));
        }
    }

    void reportChange(List<SimulatedSession> members, List<Changed> left, List<Changed> arrived) {
        GroupChange all = new GroupChange(
                group(), members.stream().map(SimulatedSession::self).toList(), left, arrived);
        if (!(listener instanceof InternalGroupListener service)) {
            call(() -> listener.membershipChanged(all));
            return;
        }
        List<GroupMember> before = reportedParticipants;
        List<GroupMember> now = members.stream()
                .filter(SimulatedSession::isParticipant)
                .map(SimulatedSession::self)
                .toList();
        reportedParticipants = now;
        GroupChange participants = new GroupChange(group(), now, among(left, before), among(arrived, now));
        call(() -> service.groupChanged(new InternalGroupChange(participants, all, false)));
    }

    private static List<Changed> among(List<Changed> changes, List<GroupMember> members) {
        return changes.stream()
                .filter(change -> members.contains(change.member()))
                .toList();
    }

    /** Stops the session's process. Its futures never complete. */
    void silence() {
        isClosed = true;
        isSilent = true;
        unsent.clear();
        calls.clear();
    }

    void kill() {
        unsent.clear();
        leave(Reason.PROCDOWN);
        silence();
    }

    void end(String explanation) {
        leave(Reason.LEAVE);
        silence();
        calls.add(() -> listener.sessionEnded(explanation));
    }

    /** Puts the leave into the order immediately, so that a later join of the same process cannot overtake it. */
    private void leave(Reason reason) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        while (canSend() && !unsent.isEmpty()) {
            sendNext();
        }
        unsent.forEach(message -> failLater(message.accepted()));
        unsent.clear();
        if (!isJoinDelivered) {
            failLater(joined);
            isSilent = true;
        }
        if (isJoinSent) {
            node.ring.order().add(new Leave(this, reason));
        }
    }

    private void failLater(CompletableFuture<Void> future) {
        simulation.executor().execute(() -> future.completeExceptionally(closed()));
    }

    private CorosyncException closed() {
        return new CorosyncException(CorosyncStatus.BAD_HANDLE, "The session " + self + " is closed.");
    }

    @Override
    public String group() {
        return groupName.toString();
    }

    @Override
    public GroupMember self() {
        return self;
    }

    @Override
    public CompletableFuture<Void> joined() {
        return joined.copy();
    }

    @Override
    public CompletableFuture<Void> multicast(ByteBuffer message) {
        return queue(message, false);
    }

    @Override
    public CompletableFuture<Void> multicastToObservers(ByteBuffer message) {
        return listener instanceof InternalGroupListener
                ? queue(message, true)
                : PartialSession.super.multicastToObservers(message);
    }

    private CompletableFuture<Void> queue(ByteBuffer bytes, boolean isForObservers) {
        synchronized (simulation.lock) {
            if (isClosed) {
                return CompletableFuture.failedFuture(closed());
            }
            if (unsent.size() >= MAX_PENDING_MESSAGES) {
                return CompletableFuture.failedFuture(
                        new CorosyncException(CorosyncStatus.TRY_AGAIN, unsent.size() + " messages are queued."));
            }
            Message message = copy(bytes, isForObservers);
            simulation.update(() -> unsent.add(message));
            return message.accepted();
        }
    }

    private Message copy(ByteBuffer bytes, boolean isForObservers) {
        ByteBuffer copy =
                ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
        simulation.reportSend(self, copy);
        return new Message(this, copy, isForObservers, new CompletableFuture<>());
    }

    @Override
    public boolean offer(ByteBuffer message) {
        synchronized (simulation.lock) {
            if (isClosed) {
                throw closed();
            }
            if (!canSend() || !unsent.isEmpty()) {
                wasOfferRejected = true;
                return false;
            }
            simulation.update(() -> node.ring.order().add(copy(message, false)));
            return true;
        }
    }

    @Override
    public boolean supportsDatagrams() {
        synchronized (simulation.lock) {
            return listener instanceof DatagramListener && !node.areDatagramsDisabled;
        }
    }

    @Override
    public void sendDatagram(GroupMember recipient, ByteBuffer datagram) {
        if (datagram.remaining() > MAX_DATAGRAM_BYTES) {
            throw new IllegalArgumentException("The datagram has " + datagram.remaining() + " bytes, expected at most "
                    + MAX_DATAGRAM_BYTES + ".");
        }
        simulation.update(() -> {
            if (!isClosed && supportsDatagrams()) {
                simulation.datagrams.send(this, recipient, datagram);
            }
        });
    }

    @Override
    public long toleratedPauseMillis() {
        return TOLERATED_PAUSE_MILLIS;
    }

    @Override
    public boolean hasSatellites() {
        return simulation.hasSatellites();
    }

    @Override
    public void close() {
        simulation.update(() -> leave(Reason.LEAVE));
    }

    @Override
    public void abandon() {
        simulation.update(() -> {
            leave(Reason.PROCDOWN);
            silence();
        });
    }

    @Override
    public String toString() {
        return self + " in " + groupName;
    }
}
