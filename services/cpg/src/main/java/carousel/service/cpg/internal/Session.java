package carousel.service.cpg.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.DatagramListener;
import carousel.api.cpg.FragmentType;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.api.loop.EventLoop;
import carousel.api.service.ServiceContext;
import carousel.service.cpg.internal.MessageMemory.Block;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An application's membership in one group. Fields are confined to the event loop unless their comment says otherwise.
 */
final class Session implements CpgSession {
    enum State {
        /** The request to join the group (procjoin) has not been sent yet. */
        JOINING,
        /** The request to join the group has been sent but not delivered. */
        JOIN_SENT,
        /** The request to join the group has been delivered. */
        JOINED,
        /** The request to leave the group (procleave) has not been sent yet. */
        LEAVING,
        /** The request to leave the group has been sent but not delivered. */
        LEAVE_SENT,
        ENDED
    }

    /** Why the session could not accept a message. The sender is notified when it can try again. */
    enum BlockReason {
        /** The message was accepted, or the sender has already been notified that it can try again. */
        NONE,
        /** The session's request to join the group has not been delivered yet. */
        JOINING,
        /** The session has queued messages, which must be sent first. */
        PENDING,
        /** The group's local listeners have a large backlog. */
        BACKLOG,
        /** The ring is synchronising, or its send queue is full. */
        RING
    }

    /** A queued message and its result. {@link #run} completes the result. */
    static class Pending extends CompletableFuture<Void> implements Runnable {
        final ByteBuffer message;
        final boolean isForObservers;
        int sentBytes;

        /** False if the sender waits only for a failure. Set before the message is queued. */
        boolean reportsSuccess = true;

        Pending(ByteBuffer message, boolean isForObservers) {
            this.isForObservers = isForObservers;
            this.message = message;
        }

        int sizeBytes() {
            return message.remaining();
        }

        /** Releases the memory of the message. Called once, when the message has been sent or has failed. */
        void release() {}

        @Override
        public void run() {
            complete(null);
        }
    }

    /** A copy of a fragment that the ring could not accept immediately. */
    static final class PendingFragment extends Pending {
        final FragmentType type;
        final int messageBytes;
        private final Block block;

        PendingFragment(FragmentType type, int messageBytes, Block block) {
            super(block.bytes.duplicate().flip(), false);
            this.type = type;
            this.messageBytes = messageBytes;
            this.block = block;
        }

        @Override
        void release() {
            block.release();
        }
    }

    private final CpgService service;
    private final GroupName name;
    private final int processId;
    private final boolean currentRing;
    private final @Nullable EventLoop loop;

    private final ByteBuffer header = CpgMessages.newMcastHeader();
    private int headerNodeId;
    private @Nullable FragmentSequence fragments;

    final GroupListener listener;
    final Mailbox mailbox;
    State state = State.JOINING;
    BlockReason blockReason = BlockReason.NONE;
    /** The number of messages delivered before the join. Fragmented messages that began earlier are skipped. */
    long joinedAt;

    private final ConcurrentLinkedQueue<Pending> pending = new ConcurrentLinkedQueue<>();

    /**
     * The next message to send, already removed from the queue. Only the event loop sets this field. The thread that
     * clears it must complete the message's future.
     */
    private final AtomicReference<@Nullable Pending> current = new AtomicReference<>();

    private final AtomicInteger pendingCount = new AtomicInteger();

    final CompletableFuture<Void> joined = new CompletableFuture<>();

    /** Set once, by any thread, when the application closes the session or the session is evicted. */
    private volatile boolean closed;

    /** The leave reason that the other members see. Set before {@link #closed}. */
    private volatile Reason leaveReason = Reason.LEAVE;

    /**
     * Whether the client process has exited. The session still sends its join and leave messages, because the client
     * was told that it had joined the group.
     */
    private volatile boolean abandoned;

    /** Why the session can no longer send. Any thread may set it, before {@link #closed} or when the session ends. */
    private volatile @Nullable String endReason;

    /** Whether the session has ended because its group is full. Set before {@link #endReason}. */
    private volatile boolean isRejected;

    Session(CpgService service, JoinRequest request, int processId, GroupListener listener, Executor executor) {
        this.service = service;
        this.name = request.group();
        this.processId = processId;
        this.currentRing = request.currentRing();
        this.loop = request.loop();
        this.listener = listener;
        this.mailbox = new Mailbox(
                executor,
                service.backlog(),
                service::listenerDrained,
                () -> close("The executor of group " + name + " rejected a task, so the session was closed."));
    }

    GroupName name() {
        return name;
    }

    int processId() {
        return processId;
    }

    /** Returns the header for a message of this length. It is valid until the next call. */
    ByteBuffer header(int lengthBytes) {
        if (headerNodeId != service.nodeId()) {
            headerNodeId = service.nodeId();
            CpgMessages.putMcast(header, name, self(), lengthBytes);
        }
        return CpgMessages.putMcastLength(header, lengthBytes);
    }

    FragmentSequence fragments() {
        if (fragments == null) {
            fragments = new FragmentSequence(service, this);
        }
        return fragments;
    }

    /** Returns whether this session belongs to one of Carousel's own services, as opposed to an application. */
    boolean isService() {
        return listener instanceof InternalGroupListener;
    }

    boolean wantsCurrentRing() {
        return currentRing;
    }

    /** Returns whether the listener is called directly during delivery, and only borrows the buffer. */
    boolean isInline() {
        EventLoop ownLoop = loop;
        return ownLoop != null && ownLoop.inEventLoop();
    }

    Reason leaveReason() {
        return leaveReason;
    }

    boolean isClosed() {
        return closed;
    }

    /** Returns whether the session was closed before its join was sent. */
    boolean isClosedBeforeJoin() {
        return closed && !abandoned && state == State.JOINING;
    }

    @Override
    public String group() {
        return name.toString();
    }

    @Override
    public GroupMember self() {
        return new GroupMember(service.nodeId(), processId);
    }

    @Override
    public CompletableFuture<Void> joined() {
        return joined.copy();
    }

    @Override
    public CompletableFuture<Void> multicast(ByteBuffer message) {
        return enqueue(new Pending(message.slice(), false));
    }

    @Override
    public void send(ByteBuffer message, Consumer<Throwable> onFailure) {
        Pending request = new Pending(message.slice(), false);
        request.reportsSuccess = false;
        var _ = enqueue(request).exceptionally(failure -> {
            onFailure.accept(failure);
            return null;
        });
    }

    @Override
    public CompletableFuture<Void> multicastToObservers(ByteBuffer message) {
        if (!isService()) {
            return CompletableFuture.failedFuture(new CorosyncException(
                    CorosyncStatus.NOT_SUPPORTED,
                    "Only a participant of an internal group can send to the group's observers."));
        }
        return message.remaining() > Cpg.MAX_ATOMIC_MESSAGE_BYTES
                ? CompletableFuture.failedFuture(tooBig(message))
                : enqueue(new Pending(message.slice(), true));
    }

    @Override
    public CompletableFuture<Void> multicastFragment(FragmentType type, int messageBytes, ByteBuffer fragment) {
        if (fragment.remaining() > Cpg.MAX_ATOMIC_MESSAGE_BYTES) {
            return CompletableFuture.failedFuture(tooBig(fragment));
        }
        if (messageBytes <= 0) {
            return CompletableFuture.failedFuture(new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "A fragmented message has " + messageBytes + " bytes, expected at least 1."));
        }
        return sendOrQueue(type, messageBytes, fragment);
    }

    @Override
    public void cancelFragments() {
        // This fails only if the session has ended or its queue is full. The receivers then drop the fragments when
        // the session leaves the group or begins its next fragmented message.
        var _ = sendOrQueue(FragmentType.FIRST, 0, ByteBuffer.allocate(0));
    }

    /** Queuing a fragment, instead of rejecting it, gives this session its turn among the node's other senders. */
    private CompletableFuture<Void> sendOrQueue(FragmentType type, int messageBytes, ByteBuffer fragment) {
        ServiceContext ring = service.context();
        try {
            if (ring != null
                    && service.blockReason(ring, this) == BlockReason.NONE
                    && endReason == null
                    && !service.isRingContended()
                    && fragments().send(ring, type, messageBytes, fragment)) {
                return CompletableFuture.completedFuture(null);
            }
        } catch (CorosyncException e) {
            return CompletableFuture.failedFuture(e);
        }
        int length = fragment.remaining();
        Block copy = ring == null ? Block.onHeap(length) : service.memory().take(length);
        copy.append(fragment, fragment.position(), length);
        return enqueue(new PendingFragment(type, messageBytes, copy));
    }

    private static CorosyncException tooBig(ByteBuffer message) {
        return new CorosyncException(
                CorosyncStatus.TOO_BIG,
                "The message has " + message.remaining() + " bytes, expected at most " + Cpg.MAX_ATOMIC_MESSAGE_BYTES
                        + ".");
    }

    private CompletableFuture<Void> enqueue(Pending request) {
        String endedWith = endReason;
        if (endedWith != null) {
            request.release();
            return CompletableFuture.failedFuture(failure(endedWith));
        }
        if (pendingCount.incrementAndGet() > MAX_PENDING_MESSAGES) {
            pendingCount.decrementAndGet();
            request.release();
            return CompletableFuture.failedFuture(new CorosyncException(
                    CorosyncStatus.TRY_AGAIN,
                    "The session of group " + name + " has " + MAX_PENDING_MESSAGES
                            + " messages queued already. Wait for their results and try again."));
        }
        pending.add(request);
        service.wake();
        if (endReason != null) { // the session ended concurrently, so nothing else will drain the queue
            failQueue();
        }
        return request;
    }

    @Override
    public boolean offer(ByteBuffer message) {
        if (message.remaining() > Cpg.MAX_ATOMIC_MESSAGE_BYTES) {
            throw tooBig(message);
        }
        String endedWith = endReason;
        if (endedWith != null) {
            throw failure(endedWith);
        }
        blockReason = service.offer(this, message);
        return blockReason == BlockReason.NONE;
    }

    @Override
    public boolean supportsDatagrams() {
        return listener instanceof DatagramListener && service.datagrams().isSupported();
    }

    @Override
    public void sendDatagram(GroupMember recipient, ByteBuffer datagram) {
        if (datagram.remaining() > MAX_DATAGRAM_BYTES) {
            throw new IllegalArgumentException("The datagram has " + datagram.remaining() + " bytes, expected at most "
                    + MAX_DATAGRAM_BYTES + ".");
        }
        if (endReason == null && supportsDatagrams()) {
            service.datagrams().send(name, self(), recipient, datagram);
        }
    }

    /** Passes a datagram to the listener, unless that has fallen behind. */
    void datagramReceived(GroupMember sender, ByteBuffer payload) {
        if (listener instanceof DatagramListener receiver
                && !closed
                && mailbox.queuedBytes() < service.backlog().datagramLimitBytes()) {
            mailbox.post(payload.remaining(), () -> receiver.datagramReceived(sender, payload));
        }
    }

    @Override
    public long toleratedPauseMillis() {
        ServiceContext node = service.context();
        return node == null ? 0 : node.toleratedPauseMillis();
    }

    @Override
    public boolean hasSatellites() {
        ServiceContext node = service.context();
        return node != null && node.hasSatellites();
    }

    @Override
    public String clusterName() {
        return service.clusterName();
    }

    /** Returns whether messages are queued. Call only on the event loop. */
    boolean isPending() {
        return first() != null;
    }

    private CorosyncException failure(String reason) {
        CorosyncStatus status = isRejected ? CorosyncStatus.TOO_BIG : CorosyncStatus.LIBRARY;
        return new CorosyncException(closed ? CorosyncStatus.BAD_HANDLE : status, reason);
    }

    @Override
    public void close() {
        close("The session of group " + name + " was closed.");
    }

    @Override
    public void abandon() {
        mailbox.clear();
        abandoned = true;
        if (!closed) { // a session that is already leaving keeps its reason
            leaveReason = Reason.PROCDOWN;
        }
        close("The process " + Integer.toUnsignedString(processId) + " in group " + name + " ended.");
    }

    /** Closes the session. Later calls fail with {@code reason} as their error message. */
    void close(String reason) {
        if (!closed) {
            endReason = reason;
            closed = true;
            service.leave(this);
        }
    }

    /** Returns the next message to send, or null. Call only on the event loop. */
    @Nullable
    Pending first() {
        Pending first = current.get();
        if (first == null) {
            first = pending.poll();
            current.set(first);
        }
        return first;
    }

    /** Removes the message that is next to be sent. Returns false if another thread has already failed its future. */
    boolean take(Pending message) {
        boolean waiting = current.compareAndSet(message, null);
        if (waiting) {
            pendingCount.decrementAndGet();
            message.release();
        }
        return waiting;
    }

    /** Fails all queued messages of an ended session. Call on the event loop, or while the service is detached. */
    void failPending() {
        Pending first = current.getAndSet(null);
        if (first != null) {
            fail(first);
        }
        failQueue();
    }

    private void failQueue() {
        for (Pending next = pending.poll(); next != null; next = pending.poll()) {
            fail(next);
        }
    }

    private void fail(Pending message) {
        pendingCount.decrementAndGet();
        message.release();
        String reason = endReason;
        service.fail(message, failure(reason == null ? "The session of group " + name + " has ended." : reason));
    }

    /**
     * Prepares to join again after the node restarts. A partly sent message is then sent from its start, or fails with
     * INTERRUPT if the application sends it one fragment at a time.
     */
    void rejoin() {
        state = State.JOINING;
        fragments = null;
        Pending first = current.get();
        if (first != null) {
            first.sentBytes = 0;
        }
    }

    /** Ends the session because its group is full, and notifies the listener. */
    void reject(String reason) {
        isRejected = true;
        end(reason);
        if (!closed) {
            mailbox.postLast(() -> listener.sessionEnded(reason));
        }
        mailbox.close();
    }

    /** Ends the session. Its error message is {@code reason}, unless an earlier close already set one. */
    void end(String reason) {
        state = State.ENDED;
        String endedWith = endReason;
        if (endedWith == null) {
            endedWith = reason;
            endReason = reason;
        }
        failPending();
        service.fail(joined, failure(endedWith));
    }
}
