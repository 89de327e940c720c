package carousel.blocks;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.PendingRequests;
import carousel.api.cpg.SendQueue;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Map;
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

    /** Computes this member's response to a request. Usually written as a lambda expression. */
    @FunctionalInterface
    public interface Responder {
        /**
         * Responds to a request. Calls are serialized and follow the group's delivery order. This member receives no
         * other message of the group until the call returns.
         *
         * @param request the request, read-only
         * @return the response. If the method throws a runtime exception, it is logged and the result omits this member
         */
        byte[] answer(GroupMember requester, ByteBuffer request);
    }

    private final Responder responder;
    private final PendingRequests<GroupMember, byte[]> requests;

    // All guarded by this.
    private final CpgSession session;
    private final SendQueue sendQueue;
    private long lastNumber;
    private boolean closed;

    /** Joins a group and starts responding to its requests. */
    public static GroupRequests join(Cpg cpg, String group, Responder responder) {
        return new GroupRequests(cpg, group, responder, ForkJoinPool.commonPool());
    }

    GroupRequests(Cpg cpg, String group, Responder responder, Executor completions) {
        this.responder = responder;
        requests = new PendingRequests<>(completions);
        synchronized (this) { // The monitor blocks callbacks to the Listener until session is assigned.
            session = cpg.join(group, new Listener());
            sendQueue = new SendQueue(session::multicast);
        }
    }

    /**
     * Sends a request to all members. There is no timeout.
     *
     * @param request the request; its remaining bytes are copied
     * @return a future with the responses by member, which completes when every recipient has responded or left. It
     *     omits members that left without responding or whose responder threw. It fails with a {@link
     *     CorosyncException} with status BAD_HANDLE if this object is closed
     */
    public synchronized CompletableFuture<Map<GroupMember, byte[]>> request(ByteBuffer request) {
        if (closed) {
            return CompletableFuture.failedFuture(closed());
        }
        CompletableFuture<Map<GroupMember, byte[]>> result =
                requests.open(++lastNumber).result();
        sendQueue.send(ByteBuffer.allocate(1 + Long.BYTES + request.remaining())
                .put(REQUEST)
                .putLong(lastNumber)
                .put(request.duplicate())
                .flip());
        return result;
    }

    /**
     * Sends a request to all members.
     *
     * @deprecated use {@link #request}
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // @InlineMe would add a dependency on Error Prone
    public CompletableFuture<Map<GroupMember, byte[]>> ask(ByteBuffer question) {
        return request(question);
    }

    private static CorosyncException closed() {
        return new CorosyncException(CorosyncStatus.BAD_HANDLE, "This member has left its group.");
    }

    /** Leaves the group. Pending requests fail with BAD_HANDLE. */
    @Override
    public void close() {
        session.close();
        failPending();
    }

    private synchronized void failPending() {
        closed = true;
        requests.failAll(closed());
    }

    private synchronized GroupMember self() {
        return session.self();
    }

    private final class Listener implements GroupListener {
        @Override
        public void membershipChanged(GroupChange change) {
            requests.setPeers(change.members());
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            ByteBuffer bytes = message.slice();
            try {
                byte kind = bytes.get();
                if (kind == REQUEST) {
                    respond(sender, bytes.getLong(), bytes.slice().asReadOnlyBuffer());
                } else if (new GroupMember(bytes.getInt(), bytes.getInt()).equals(self())) {
                    long number = bytes.getLong();
                    byte[] response = new byte[bytes.remaining()];
                    bytes.get(response);
                    requests.responded(number, sender, kind == RESPONSE ? response : null);
                }
            } catch (BufferUnderflowException e) {
                LOG.warn("Dropped a message from member {} that is neither a request nor a response", sender);
            }
        }

        @Override
        public void sessionEnded(String reason) {
            failPending();
        }

        /** Handles the deprecated form of {@link #sessionEnded}, which a wrapper of {@link Cpg} may still call. */
        @Override
        @SuppressWarnings("deprecation")
        public void ended(String reason) {
            failPending();
        }
    }

    private void respond(GroupMember requester, long number, ByteBuffer request) {
        if (requester.equals(self())) {
            requests.expect(number, requests.peers());
        }
        byte kind = RESPONSE;
        byte[] response;
        try {
            response = responder.answer(requester, request);
        } catch (RuntimeException e) {
            LOG.error("The application's responder threw an exception for a request from member {}", requester, e);
            kind = NO_RESPONSE;
            response = new byte[0];
        }
        sendQueue.send(ByteBuffer.allocate(1 + 2 * Integer.BYTES + Long.BYTES + response.length)
                .put(kind)
                .putInt(requester.nodeId())
                .putInt(requester.processId())
                .putLong(number)
                .put(response)
                .flip());
    }
}
