package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings messages to the sessions of their groups, and puts long ones together before. On the loop only. */
final class Delivery {
    private static final Logger LOG = LoggerFactory.getLogger("CPG");

    private final GroupTable groups;
    private final Backlog backlog;
    private final List<Session> sessions;
    private final Executor endOfTurn;
    private final Runnable endTurn = this::endTurn;
    private @Nullable GroupMember lastSender;

    /** The group that the parcel is for; null while that is empty. */
    private @Nullable Group batchGroup;

    private MessageBatch batch = new MessageBatch();
    private boolean isFlushScheduled;

    /**
     * Ready.
     *
     * @param sessions every session that is not over, live
     * @param endOfTurn runs a task on the loop, when that is done with what has come
     */
    Delivery(GroupTable groups, Backlog backlog, List<Session> sessions, Executor endOfTurn) {
        this.endOfTurn = endOfTurn;
        this.groups = groups;
        this.backlog = backlog;
        this.sessions = sessions;
    }

    /** A message in one piece. Listeners on the loop borrow the bytes; all others share one copy, which is theirs. */
    void multicastReceived(int node, ByteBuffer message) {
        Group group = groups.find(message);
        if (group == null || !group.hasMemberOn(node)) {
            LOG.debug("Unknown node -> we will not deliver message"); // services reference 2.3, 4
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
            flush(); // a parcel goes to all sessions of a group, so these messages cannot be packed
            deliver(group, from, copy(message, at, length), Long.MAX_VALUE);
            return;
        }
        boolean needsCopy = false;
        for (int i = 0; i < localSessions.size(); i++) {
            Session session = localSessions.get(i);
            if (!session.isInline()) {
                needsCopy = true;
            } else if (session.mailbox.enter()) {
                deliverInline(session, from, message.slice(at, length));
            } else {
                post(session, MessageBatch.of(from, copy(message, at, length)));
            }
        }
        if (needsCopy) {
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

    /** The loop's turn is over, or the node. */
    void endTurn() {
        isFlushScheduled = false;
        flush();
    }

    /** Posts the messages so far. Has to go before all else that listeners are told in the order of the ring. */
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

    /** Most messages are of the same sender as the one before. */
    private GroupMember sender(int node, int processId) {
        GroupMember last = lastSender;
        if (last == null || last.nodeId() != node || last.processId() != processId) {
            last = new GroupMember(node, processId);
            lastSender = last;
        }
        return last;
    }

    /**
     * A piece of a long message.
     *
     * @param now the service's count of deliveries
     */
    void fragmentReceived(int node, ByteBuffer message, long now) {
        Group group = groups.find(message);
        GroupMember from = new GroupMember(node, CpgMessages.processId(CpgMessages.PARTIAL, message));
        if (group == null || !group.members().contains(from) || group.sessions().isEmpty()) {
            return; // services reference 2.2: long messages are refused before the join
        }
        if (group.isInternal() && group.sessions().stream().noneMatch(session -> group.reaches(from, session))) {
            group.dropAssembly(from);
            return;
        }
        int type = CpgMessages.fragmentType(message);
        Group.Assembly assembly = type == CpgMessages.FIRST
                ? group.startAssembly(from, CpgMessages.totalLength(message), now)
                : group.assembly(from);
        if (assembly == null) {
            return; // its beginning was before our time, or given up by its sender
        }
        ByteBuffer fragment = message.slice(
                message.position() + CpgMessages.PARTIAL_HEADER, message.remaining() - CpgMessages.PARTIAL_HEADER);
        if (!assembly.add(fragment)) {
            LOG.warn("Dropped a message of {} to group {}: longer than announced", from, group.name());
            group.dropAssembly(from);
        } else if (type == CpgMessages.LAST) {
            group.dropAssembly(from);
            byte[] whole = assembly.whole();
            if (whole != null) {
                deliver(group, from, whole, assembly.startedAt());
            }
        } else {
            limitAssemblies();
        }
    }

    /** Ends the sessions of the group that uses the most memory, which need not be the one that got the last piece. */
    private void limitAssemblies() {
        while (groups.assembledBytes() > backlog.limitBytes()) {
            Group group = groups.withMostAssembledBytes();
            GroupMember from = group.largestAssemblySender();
            for (Session session : group.sessions()) {
                if (group.reaches(from, session)) {
                    evict(
                            session,
                            "The unfinished long messages of group " + group.name() + " have more than "
                                    + (backlog.limitBytes() >> 20) + " MiB, three eighths of the Java heap.");
                }
            }
            group.dropAssemblies(from);
        }
    }

    private void deliver(Group group, GroupMember from, byte[] whole, long startedAt) {
        for (Session session : group.sessions()) {
            if (session.joinedAt >= startedAt || !group.reaches(from, session)) {
                continue;
            }
            if (session.isInline() && session.mailbox.enter()) {
                deliverInline(session, from, ByteBuffer.wrap(whole).asReadOnlyBuffer());
            } else {
                post(session, MessageBatch.of(from, whole));
            }
        }
    }

    private static byte[] copy(ByteBuffer message, int at, int length) {
        byte[] copy = new byte[length];
        message.get(at, copy);
        return copy;
    }

    @SuppressWarnings("CatchingUnchecked") // whatever a listener throws, it is told what comes next
    private static void deliverInline(Session session, GroupMember from, ByteBuffer bytes) {
        try {
            session.listener.delivered(from, bytes);
        } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
            LOG.error("A group listener failed", e);
        } finally {
            session.mailbox.leave();
        }
    }

    private void post(Session session, MessageBatch messages) {
        if (messages.postTo(session) > backlog.sessionLimitBytes()) {
            evict(session, backlogMessage(session, backlog.sessionLimitBytes(), "a quarter of the Java heap."));
        }
        if (backlog.isOverLimit()) {
            String share = "the most on a node whose listeners have three eighths of the Java heap waiting.";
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
                + share;
    }

    private static void evict(Session session, String reason) {
        if (!session.isClosed()) {
            LOG.error("{}", reason);
            session.mailbox.replaceWith(() -> session.listener.sessionEnded(reason));
            session.close(reason);
        }
    }
}
