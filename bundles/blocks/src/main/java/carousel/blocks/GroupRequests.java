package carousel.blocks;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a request to all members of a group and collects their responses. The recipients are the members at the time
 * the request is delivered, including the sender. During a partition, these are the members on the sender's side;
 * quorum is not required.
 *
 * <p>All members of the group must be instances of this class. Thread-safe; {@link #ask} does not wait for other
 * members. Futures complete on {@link ForkJoinPool#commonPool()}, so do not block in their callbacks.
 */
public final class GroupRequests implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRequests.class);

    private static final byte QUESTION = 0;
    private static final byte ANSWER = 1;
    private static final byte NO_ANSWER = 2;

    /** The maximum number of messages in flight, which is enough to saturate the ring. */
    private static final int SENT_AT_ONCE = 64;

    /** Computes this member's response to a request. */
    @FunctionalInterface
    public interface Responder {
        /**
         * Responds to a request. Calls are serialized and follow the group's delivery order. This member receives no
         * other message of the group until the call returns.
         *
         * @param question the request, read-only
         * @return the response. If the method throws a runtime exception, it is logged and the result omits this member
         */
        byte[] answer(GroupMember asker, ByteBuffer question);
    }

    /** A pending request of this member. */
    private static final class Asked {
        final CompletableFuture<Map<GroupMember, byte[]>> result = new CompletableFuture<>();
        final Map<GroupMember, byte[]> answers = new TreeMap<>();

        /** The members that have not responded yet. Filled when the request is delivered to this member. */
        final Set<GroupMember> missing = new HashSet<>();

        boolean isPlaced;
    }

    private final Responder responder;
    private final Executor answers;

    // All guarded by this.
    private final CpgSession session;
    private final Map<Long, Asked> asked = new HashMap<>();
    private final Deque<ByteBuffer> unsent = new ArrayDeque<>();
    private List<GroupMember> members = List.of();
    private int underWay;
    private long last;
    private boolean closed;

    /** Joins a group and starts responding to its requests. */
    public static GroupRequests join(Cpg cpg, String group, Responder responder) {
        return new GroupRequests(cpg, group, responder, ForkJoinPool.commonPool());
    }

    /** @param answers the executor that completes the returned futures */
    GroupRequests(Cpg cpg, String group, Responder responder, Executor answers) {
        this.responder = responder;
        this.answers = answers;
        synchronized (this) { // The listener may be called before session is assigned.
            session = cpg.join(group, new Listener());
        }
    }

    /**
     * Sends a request to all members. There is no timeout.
     *
     * @param question the request; its remaining bytes are copied
     * @return a future with the responses by member, which completes when every recipient has responded or left. It
     *     omits members that left without responding or whose responder threw. It fails with a {@link
     *     CorosyncException} with status BAD_HANDLE if this object is closed
     */
    public synchronized CompletableFuture<Map<GroupMember, byte[]>> ask(ByteBuffer question) {
        if (closed) {
            return CompletableFuture.failedFuture(closed());
        }
        Asked next = new Asked();
        asked.put(++last, next);
        send(ByteBuffer.allocate(1 + Long.BYTES + question.remaining())
                .put(QUESTION)
                .putLong(last)
                .put(question.duplicate())
                .flip());
        return next.result;
    }

    private static CorosyncException closed() {
        return new CorosyncException(CorosyncStatus.BAD_HANDLE, "This member has left its group.");
    }

    /** Leaves the group. Pending requests fail with BAD_HANDLE. */
    @Override
    public void close() {
        session.close();
        end();
    }

    private synchronized void end() {
        closed = true;
        Collection<Asked> left = List.copyOf(asked.values());
        asked.clear();
        left.forEach(one -> answers.execute(() -> one.result.completeExceptionally(closed())));
    }

    /**
     * Queues a message. A session limits its pending messages, and a rejected response would leave the requester
     * waiting.
     */
    private synchronized void send(ByteBuffer message) {
        unsent.add(message);
        sendNext();
    }

    private void sendNext() {
        while (underWay < SENT_AT_ONCE && !unsent.isEmpty()) {
            underWay++;
            var unused = session.multicast(unsent.remove()).whenComplete((done, problem) -> sent());
        }
    }

    private synchronized void sent() {
        underWay--;
        sendNext();
    }

    private final class Listener implements GroupListener {
        @Override
        public void membershipChanged(GroupChange change) {
            synchronized (GroupRequests.this) {
                members = change.members();
                List.copyOf(asked.keySet()).forEach(number -> {
                    Asked question = asked.get(number);
                    if (question != null && question.isPlaced) {
                        question.missing.retainAll(members);
                        finish(number, question);
                    }
                });
            }
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            ByteBuffer bytes = message.slice();
            try {
                byte kind = bytes.get();
                if (kind == QUESTION) {
                    question(sender, bytes.getLong(), bytes.slice().asReadOnlyBuffer());
                } else if (new GroupMember(bytes.getInt(), bytes.getInt()).equals(session.self())) {
                    answered(sender, bytes.getLong(), kind == ANSWER, bytes);
                }
            } catch (BufferUnderflowException e) {
                LOG.warn("{} has sent what is neither question nor answer", sender);
            }
        }

        @Override
        public void ended(String reason) {
            end();
        }
    }

    private void question(GroupMember asker, long number, ByteBuffer question) {
        if (asker.equals(session.self())) {
            synchronized (this) {
                Asked own = asked.get(number);
                if (own != null) {
                    own.isPlaced = true;
                    own.missing.addAll(members);
                }
            }
        }
        byte kind = ANSWER;
        byte[] answer;
        try {
            answer = responder.answer(asker, question);
        } catch (RuntimeException e) {
            LOG.error("A question of {} has no answer", asker, e);
            kind = NO_ANSWER;
            answer = new byte[0];
        }
        send(ByteBuffer.allocate(1 + 2 * Integer.BYTES + Long.BYTES + answer.length)
                .put(kind)
                .putInt(asker.nodeId())
                .putInt(asker.processId())
                .putLong(number)
                .put(answer)
                .flip());
    }

    private synchronized void answered(GroupMember sender, long number, boolean isAnswer, ByteBuffer answer) {
        Asked question = asked.get(number);
        if (question != null && question.missing.remove(sender)) {
            if (isAnswer) {
                byte[] bytes = new byte[answer.remaining()];
                answer.get(bytes);
                question.answers.put(sender, bytes);
            }
            finish(number, question);
        }
    }

    private void finish(long number, Asked question) {
        if (question.missing.isEmpty()) {
            asked.remove(number);
            answers.execute(() -> question.result.complete(question.answers));
        }
    }
}
