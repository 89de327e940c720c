package carousel.service.cpg.internal;

import carousel.api.cpg.FragmentType;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.cpg.FragmentListener;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Delivers messages to the local sessions of their groups. Fragments are passed on as they arrive to the listeners that
 * accept them, and reassembled for the others. Use it on the event loop only.
 */
final class SessionDelivery {
    private static final Logger LOG = SubsystemLog.of("CPG");

    private final GroupTable groups;
    private final ListenerBacklog backlog;
    private final MessageMemory memory;
    private final List<Session> sessions;
    private final Executor endOfTurn;
    private final Runnable endTurn = this::endTurn;
    private @Nullable GroupMember lastSender;

    /** The group of the current batch, or null while the batch is empty. */
    private @Nullable Group batchGroup;

    private MessageBatch batch = new MessageBatch();
    private boolean isFlushScheduled;

    /**
     * @param sessions a live view of the sessions that have not ended
     * @param endOfTurn runs a task on the event loop after the currently available input has been processed
     */
    SessionDelivery(
            GroupTable groups,
            ListenerBacklog backlog,
            MessageMemory memory,
            List<Session> sessions,
            Executor endOfTurn) {
        this.memory = memory;
        this.endOfTurn = endOfTurn;
        this.groups = groups;
        this.backlog = backlog;
        this.sessions = sessions;
    }

    /**
     * Delivers an unfragmented message. Listeners on the event loop read the receive buffer directly; all other
     * listeners share one copy.
     */
    void multicastReceived(int node, ByteBuffer message) {
        Group group = groups.find(message);
        if (group == null || !group.hasMemberOn(node)) {
            LOG.debug("Unknown node -> we will not deliver message"); // Corosync's message (services reference 2.3)
            return;
        }
        List<Session> localSessions = group.sessions();
        if (localSessions.isEmpty()) {
            return;
        }
        if (group != batchGroup) {
            flush();
        }
        GroupMember from = sender(node, CpgMessages.processId(CpgMessages.MCAST, message));
        int at = message.position() + CpgMessages.MCAST_HEADER;
        int length = message.limit() - at;
        if (group.isInternal()) {
            flush(); // internal groups filter messages per session, so they cannot use batches
            deliverCopy(group, from, message.slice(at, length), session -> group.reaches(from, session));
            return;
        }
        boolean needsCopy = false;
        for (int i = 0; i < localSessions.size(); i++) {
            Session session = localSessions.get(i);
            if (!session.isInline()) {
                needsCopy = true;
            } else if (session.mailbox.enter()) {
                callInline(session, () -> session.listener.delivered(from, message.slice(at, length)));
            } else {
                post(session, MessageBatch.of(from, copy(message, at, length)));
            }
        }
        if (needsCopy && memory.isPooled(length)) {
            flush();
            deliverCopy(group, from, message.slice(at, length), session -> !session.isInline());
        } else if (needsCopy) {
            addToBatch(group, from, copy(message, at, length));
        }
    }

    private void addToBatch(Group group, GroupMember from, byte[] message) {
        batchGroup = group;
        batch.add(from, message);
        if (batch.isFull()) {
            flush();
        } else if (!isFlushScheduled) {
            isFlushScheduled = true;
            endOfTurn.execute(endTurn);
        }
    }

    /** Hands the batched messages to the listeners, at the end of an event loop iteration or when the node stops. */
    void endTurn() {
        isFlushScheduled = false;
        flush();
    }

    /** Posts the current batch. Call this before posting any other event, to preserve the ring's order. */
    void flush() {
        Group group = batchGroup;
        if (group == null) {
            return;
        }
        MessageBatch full = batch;
        batchGroup = null;
        batch = new MessageBatch();
        for (Session session : group.sessions()) {
            if (!session.isInline()) {
                post(session, full);
            }
        }
    }

    /** Caches the member object, because consecutive messages usually have the same sender. */
    private GroupMember sender(int node, int processId) {
        GroupMember last = lastSender;
        if (last == null || last.nodeId() != node || last.processId() != processId) {
            last = new GroupMember(node, processId);
            lastSender = last;
        }
        return last;
    }

    /**
     * Handles one fragment of a long message.
     *
     * @param now the service's count of delivered messages
     */
    void fragmentReceived(int node, ByteBuffer message, long now) {
        Group group = groups.find(message);
        GroupMember from = new GroupMember(node, CpgMessages.processId(CpgMessages.PARTIAL, message));
        if (group == null || !group.members().contains(from) || group.sessions().isEmpty()) {
            return; // only group members may send fragmented messages (services reference 2.2)
        }
        FragmentType type = FragmentType.of(CpgMessages.fragmentType(message));
        if (type == FragmentType.FIRST) {
            startAssembly(group, from, CpgMessages.totalLength(message), now);
        }
        Assembly assembly = group.assemblies().of(from);
        if (assembly == null) {
            return; // this node joined after the first fragment, or the sender cancelled the message
        }
        ByteBuffer fragment = message.slice(
                message.position() + CpgMessages.PARTIAL_HEADER, message.remaining() - CpgMessages.PARTIAL_HEADER);
        if (!assembly.add(fragment, type == FragmentType.LAST)) {
            LOG.warn(
                    "Dropped a message from {} to group {}: its fragments do not add up to the announced length",
                    from,
                    group.name());
            cancelAssembly(group, from);
            return;
        }
        forward(group, from, assembly.startedAt(), type, assembly.totalBytes(), fragment);
        if (type != FragmentType.LAST) {
            limitAssemblies();
            return;
        }
        StoredMessage whole = assembly.content();
        if (whole != null) {
            deliver(
                    group,
                    from,
                    whole,
                    session -> needsWhole(group, from, session) && session.joinedAt < assembly.startedAt());
        }
        group.assemblies().drop(from);
    }

    /** Begins a sender's next message. A length of 0 only cancels its previous one. */
    private void startAssembly(Group group, GroupMember from, int totalBytes, long now) {
        if (totalBytes == 0) {
            cancelAssembly(group, from);
            return;
        }
        boolean isStored = group.sessions().stream().anyMatch(session -> needsWhole(group, from, session));
        StoredMessage content = isStored ? new StoredMessage(memory, totalBytes) : null;
        group.assemblies().put(from, new Assembly(totalBytes, now, content));
    }

    private void cancelAssembly(Group group, GroupMember from) {
        Assembly assembly = group.assemblies().of(from);
        if (assembly != null) {
            group.assemblies().drop(from);
            forward(group, from, assembly.startedAt(), FragmentType.FIRST, 0, ByteBuffer.allocate(0));
        }
    }

    private static boolean needsWhole(Group group, GroupMember from, Session session) {
        return !(session.listener instanceof FragmentListener) && group.reaches(from, session);
    }

    /** Passes a fragment to the listeners that accept fragments and that joined before its message began. */
    private void forward(
            Group group, GroupMember from, long startedAt, FragmentType type, int totalBytes, ByteBuffer fragment) {
        for (Session session : group.sessions()) {
            if (session.listener instanceof FragmentListener listener
                    && session.joinedAt < startedAt
                    && group.reaches(from, session)) {
                if (session.isInline() && session.mailbox.enter()) {
                    callInline(session, () -> listener.fragmentDelivered(from, type, totalBytes, fragment.slice()));
                } else {
                    StoredMessage copy = StoredMessage.copyOf(memory, fragment);
                    post(session, copy, () -> listener.fragmentDelivered(from, type, totalBytes, copy.toHeap()));
                    copy.release();
                }
            }
        }
    }

    /**
     * Limits the memory of partly reassembled messages. While they exceed the limit, ends the local sessions that
     * need them in the group whose partial messages are largest.
     */
    private void limitAssemblies() {
        while (groups.assembledBytes() > backlog.limitBytes()) {
            Group group = groups.withLargestReassembly();
            GroupMember from = group.assemblies().largestSender();
            for (Session session : group.sessions()) {
                if (needsWhole(group, from, session)) {
                    evict(
                            session,
                            "The session of group " + group.name()
                                    + " was ended: incomplete fragmented messages exceed "
                                    + (backlog.limitBytes() >> 20)
                                    + " MiB (3/8 of the Java heap). Send smaller messages or increase the heap.");
                }
            }
            group.releaseAssembledContent(from);
        }
    }

    private void deliverCopy(Group group, GroupMember from, ByteBuffer content, Predicate<Session> receivers) {
        StoredMessage copy = StoredMessage.copyOf(memory, content);
        deliver(group, from, copy, receivers);
        copy.release();
    }

    private void deliver(Group group, GroupMember from, StoredMessage message, Predicate<Session> receivers) {
        for (Session session : group.sessions()) {
            if (!receivers.test(session)) {
                continue;
            }
            Runnable call = () -> session.listener.delivered(from, message.toHeap());
            if (session.isInline() && session.mailbox.enter()) {
                callInline(session, call);
            } else {
                post(session, message, call);
            }
        }
    }

    private static byte[] copy(ByteBuffer message, int at, int length) {
        byte[] copy = new byte[length];
        message.get(at, copy);
        return copy;
    }

    @SuppressWarnings("CatchingUnchecked") // a listener that throws still gets the next calls
    private static void callInline(Session session, Runnable call) {
        try {
            call.run();
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            LOG.error("A group listener failed", e);
        } finally {
            session.mailbox.leave();
        }
    }

    private void post(Session session, MessageBatch messages) {
        limitBacklogs(session, messages.postTo(session));
    }

    /** Queues a call that reads a message. The session's mailbox holds a reference to the message meanwhile. */
    private void post(Session session, StoredMessage message, Runnable call) {
        message.retain();
        limitBacklogs(session, session.mailbox.post(message.storedBytes(), call, message::release));
    }

    /** @param earlierBytes the session's backlog without the entry that was just posted */
    private void limitBacklogs(Session session, long earlierBytes) {
        if (earlierBytes > backlog.sessionLimitBytes()) {
            evict(session, backlogMessage(session, backlog.sessionLimitBytes(), "which is 1/4 of the Java heap."));
        }
        if (backlog.isOverLimit()) {
            String share = "the most of any listener, and the unread messages of all listeners exceed 3/8 of the"
                    + " Java heap.";
            slowest().ifPresent(slow -> evict(slow, backlogMessage(slow, slow.mailbox.queuedBytes(), share)));
        }
    }

    private Optional<Session> slowest() {
        return sessions.stream()
                .filter(session -> !session.isClosed())
                .max(Comparator.comparingLong(session -> session.mailbox.queuedBytes()));
    }

    private static String backlogMessage(Session session, long bytes, String share) {
        return "The listener of group " + session.name() + " fell behind by more than " + (bytes >> 20) + " MiB, "
                + share + " Its session was ended. Process messages faster or increase the heap.";
    }

    private static void evict(Session session, String reason) {
        if (!session.isClosed()) {
            LOG.error("{}", reason);
            session.mailbox.replaceWith(() -> session.listener.sessionEnded(reason));
            session.close(reason);
        }
    }
}
