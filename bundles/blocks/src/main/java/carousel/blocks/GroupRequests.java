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
 * <p>All members of the group must be instances of this class. Thread-safe; {@link #request} does not wait for other
 * members. Futures complete on {@link ForkJoinPool#commonPool()}, so do not block in their callbacks.
 */
public final class GroupRequests implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRequests.class);

    private static final byte REQUEST = 0;
    private static final byte RESPONSE = 1;
    private static final byte NO_RESPONSE = 2;

    /** The maximum number of messages in flight, which is enough to saturate the ring. */
    private static final int MAX_IN_FLIGHT = 64;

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
        byte[] answer(GroupMember requester, ByteBuffer question);
    }

    /** A pending request of this member. */
    private static final class PendingRequest {
        final CompletableFuture<Map<GroupMember, byte[]>> result = new CompletableFuture<>();
        final Map<GroupMember, byte[]> responses = new TreeMap<>();

        /** The members that have not responded yet. Filled when the request is delivered to this member. */
        final Set<GroupMember> missing = new HashSet<>();

        boolean isDelivered;
    }

    private final Responder responder;
    private final Executor answers;

    // All guarded by this.
    private final CpgSession session;
    private final Map<Long, PendingRequest> pending = new HashMap<>();
    private final Deque<ByteBuffer> unsent = new ArrayDeque<>();
    private List<GroupMember> members = List.of();
    private int inFlight;
    private long lastNumber;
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
    public synchronized CompletableFuture<Map<GroupMember, byte[]>> request(ByteBuffer question) {
        if (closed) {
            return CompletableFuture.failedFuture(closed());
        }
        PendingRequest next = new PendingRequest();
        pending.put(++lastNumber, next);
        send(ByteBuffer.allocate(1 + Long.BYTES + question.remaining())
                .put(REQUEST)
                .putLong(lastNumber)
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
        failPendingRequests();
    }

    private synchronized void failPendingRequests() {
        closed = true;
        Collection<PendingRequest> left = List.copyOf(pending.values());
        pending.clear();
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
        while (inFlight < MAX_IN_FLIGHT && !unsent.isEmpty()) {
            inFlight++;
            var unused = session.multicast(unsent.remove()).whenComplete((done, problem) -> sent());
        }
    }

    private synchronized void sent() {
        inFlight--;
        sendNext();
    }

    private final class Listener implements GroupListener {
        @Override
        public void membershipChanged(GroupChange change) {
            synchronized (GroupRequests.this) {
                members = change.members();
                List.copyOf(pending.keySet()).forEach(number -> {
                    PendingRequest question = pending.get(number);
                    if (question != null && question.isDelivered) {
                        question.missing.retainAll(members);
                        completeIfDone(number, question);
                    }
                });
            }
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            ByteBuffer bytes = message.slice();
            try {
                byte kind = bytes.get();
                if (kind == REQUEST) {
                    requestDelivered(sender, bytes.getLong(), bytes.slice().asReadOnlyBuffer());
                } else if (new GroupMember(bytes.getInt(), bytes.getInt()).equals(session.self())) {
                    responseDelivered(sender, bytes.getLong(), kind == RESPONSE, bytes);
                }
            } catch (BufferUnderflowException e) {
                LOG.warn("{} has sent what is neither question nor answer", sender);
            }
        }

        @Override
        public void sessionEnded(String reason) {
            failPendingRequests();
        }
    }

    private void requestDelivered(GroupMember requester, long number, ByteBuffer question) {
        if (requester.equals(session.self())) {
            synchronized (this) {
                PendingRequest own = pending.get(number);
                if (own != null) {
                    own.isDelivered = true;
                    own.missing.addAll(members);
                }
            }
        }
        byte kind = RESPONSE;
        byte[] answer;
        try {
            answer = responder.answer(requester, question);
        } catch (RuntimeException e) {
            LOG.error("A question of {} has no answer", requester, e);
            kind = NO_RESPONSE;
            answer = new byte[0];
        }
        send(ByteBuffer.allocate(1 + 2 * Integer.BYTES + Long.BYTES + answer.length)
                .put(kind)
                .putInt(requester.nodeId())
                .putInt(requester.processId())
                .putLong(number)
                .put(answer)
                .flip());
    }

    private synchronized void responseDelivered(
            GroupMember sender, long number, boolean hasResponse, ByteBuffer answer) {
        PendingRequest question = pending.get(number);
        if (question != null && question.missing.remove(sender)) {
            if (hasResponse) {
                byte[] bytes = new byte[answer.remaining()];
                answer.get(bytes);
                question.responses.put(sender, bytes);
            }
            completeIfDone(number, question);
        }
    }

    private void completeIfDone(long number, PendingRequest question) {
        if (question.missing.isEmpty()) {
            pending.remove(number);
            answers.execute(() -> question.result.complete(question.responses));
        }
    }
}
