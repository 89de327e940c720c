package carousel.blocks;

import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.PendingRequests;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.requests.ResponseParts;
import carousel.blocks.internal.requests.ThrottledSender;
import carousel.common.log.Futures;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a request to all members of a group and collects their responses. The recipients are the members at the time
 * the request is delivered, including the sender. During a partition, these are the members on the sender's side;
 * quorum is not required.
 *
 * <p>Requests and responses can have any length. A request above 1 MB is sent again if the group changes while it is in
 * flight, and does not wait for members that join after the call. The responses that are arriving may occupy 3/8 of the
 * heap; a member whose response exceeds that is omitted with a warning.
 *
 * <p>All members of the group must be instances of this class. Thread-safe; {@code request} does not wait for other
 * members. The responder runs, and futures complete, on the executor that was passed to {@code join}. By default these
 * are threads of this object, on which a blocked callback stops no other.
 */
public final class GroupRequests implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRequests.class);

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

    /** The approximate heap that a queued request needs in addition to its bytes. */
    private static final int REQUEST_OVERHEAD_BYTES = 256;

    private static final String LEFT = "This member has left its group.";

    private static final byte REQUEST = 0;
    private static final byte RESPONSE = 1;
    private static final byte NO_RESPONSE = 2;

    /**
     * A part of a long response. In contrast to the fragments of one message, parts survive a change of the group.
     */
    private static final byte RESPONSE_PART = 3;

    private static final int PART_BYTES = 128 << 10;

    /** Computes this member's response to a request. Usually written as a lambda expression. */
    @FunctionalInterface
    public interface Responder {
        /**
         * Responds to a request. Calls are serialized and follow the group's delivery order. While more than {@link
         * Limits#MAX_LISTENER_BACKLOG_BYTES} of requests wait for this method, further results omit this member.
         *
         * @param request the request, read-only
         * @return the response. If the method throws or returns null, that is logged and the result omits this member
         */
        byte[] answer(GroupMember requester, ByteBuffer request);
    }

    private final Responder responder;
    private final Callbacks callbacks;
    private final AtomicLong backlogBytes = new AtomicLong();
    private final PendingRequests<GroupMember, byte[]> requests = new PendingRequests<>(Runnable::run);

    // All guarded by this.
    private final CpgSession session;
    private final ThrottledSender outbox;

    /**
     * The members that joined while a fragmented request was pending, by its number. They may have missed its start.
     */
    private final Map<Long, Set<GroupMember>> lateMembers = new HashMap<>();

    private long lastNumber;
    private int pending;
    private boolean closed;

    // Used only by the group's listener. The cpg service has the same limit for incomplete fragmented messages.
    private final ResponseParts parts =
            new ResponseParts(Runtime.getRuntime().maxMemory() / 8 * 3, requests::responded);
    private CompletableFuture<Void> lastResponse = CompletableFuture.completedFuture(null);

    /** Whether the last request was skipped. Used only by the group's listener. */
    private boolean isSkipping;

    /** Joins a group and starts responding to its requests. */
    public static GroupRequests join(Cpg cpg, String group, Responder responder) {
        return new GroupRequests(cpg, group, responder, Callbacks.create(null));
    }

    /** Joins like {@link #join(Cpg, String, Responder)}, and runs the responder and the futures on an executor. */
    public static GroupRequests join(Cpg cpg, String group, Responder responder, Executor executor) {
        return new GroupRequests(cpg, group, responder, Callbacks.create(executor));
    }

    GroupRequests(Cpg cpg, String group, Responder responder, Callbacks callbacks) {
        this.responder = responder;
        this.callbacks = callbacks;
        synchronized (this) { // The monitor blocks callbacks to the Listener until session is assigned.
            session = cpg.join(group, new Listener());
            outbox = new ThrottledSender(session);
        }
    }

    /** Sends a request like {@link #request(ByteBuffer, Duration)}, with a timeout of 60 seconds. */
    public CompletableFuture<Map<GroupMember, byte[]>> request(ByteBuffer request) {
        return request(request, DEFAULT_TIMEOUT);
    }

    /**
     * Sends a request to all members.
     *
     * @param request the request; its remaining bytes are copied
     * @param timeout how long to wait for a member that neither responds nor leaves
     * @return a future with the responses by member. It omits members that left without responding, whose responder
     *     threw, or that did not respond in time. It fails with {@link LimitExceededException} if {@link
     *     Limits#MAX_PENDING_OPERATIONS} requests are pending, with {@link NotAppliedException} if this object was
     *     closed before or group changes interrupt a long request 1,000 times, and with {@link OutcomeUnknownException}
     *     if it is closed later or the ring does not deliver the request in time
     */
    public CompletableFuture<Map<GroupMember, byte[]>> request(ByteBuffer request, Duration timeout) {
        return send(request, Objects.requireNonNull(timeout, "timeout"));
    }

    private synchronized CompletableFuture<Map<GroupMember, byte[]>> send(ByteBuffer request, Duration timeout) {
        if (closed) {
            return CompletableFuture.failedFuture(new NotAppliedException(CorosyncStatus.BAD_HANDLE, LEFT));
        }
        if (pending >= Limits.MAX_PENDING_OPERATIONS) {
            return CompletableFuture.failedFuture(Limits.tooManyOperations());
        }
        pending++;
        long number = ++lastNumber;
        PendingRequests<GroupMember, byte[]>.Request open = requests.open(number);
        ByteBuffer bytes = ByteBuffer.allocate(1 + Long.BYTES + request.remaining())
                .put(REQUEST)
                .putLong(number)
                .put(request.duplicate())
                .flip();
        if (ThrottledSender.isFragmented(bytes)) {
            lateMembers.put(number, new HashSet<>());
        }
        ThrottledSender.Message message = outbox.send(bytes, failure -> {
            open.close();
            open.result()
                    .completeExceptionally(
                            new NotAppliedException(CorosyncStatus.INTERRUPT, String.valueOf(failure.getMessage())));
        });
        Runnable cancelTimer = callbacks.schedule(timeout, () -> expire(open, timeout));
        // The result completes under the monitor of "requests", which must not be held when this monitor is taken.
        Futures.whenDone(
                open.result(),
                LOG,
                "Ending a request",
                (responses, failure) -> callbacks.runOwn(() -> {
                    cancelTimer.run();
                    message.cancel();
                    ended(number);
                }));
        return callbacks.toApplication(open.result());
    }

    private synchronized void ended(long number) {
        pending--;
        lateMembers.remove(number);
    }

    private synchronized void noteLateMembers(GroupChange change) {
        List<GroupMember> joined =
                change.joined().stream().map(GroupChange.Changed::member).toList();
        if (!joined.contains(session.self())) { // A session sends nothing before its own join.
            lateMembers.values().forEach(late -> late.addAll(joined));
        }
    }

    private synchronized Set<GroupMember> recipients(long number) {
        Set<GroupMember> recipients = new HashSet<>(requests.peers());
        recipients.removeAll(lateMembers.getOrDefault(number, Set.of()));
        return recipients;
    }

    private static void expire(PendingRequests<GroupMember, byte[]>.Request open, Duration timeout) {
        open.close();
        Set<GroupMember> silent = open.unanswered();
        if (silent.isEmpty()) { // Unless the request is complete, it has no recipients yet.
            open.result()
                    .completeExceptionally(new OutcomeUnknownException(
                            CorosyncStatus.LIBRARY,
                            "The ring did not deliver the request within " + timeout.toMillis() + " ms."));
        } else if (open.result().complete(open.responses())) {
            LOG.warn("The members {} did not respond to a request within {} ms", silent, timeout.toMillis());
        }
    }

    /** Leaves the group. Pending requests fail with BAD_HANDLE. */
    @Override
    public void close() {
        session.close();
        failPending();
    }

    private synchronized void failPending() {
        closed = true;
        requests.failAll(new OutcomeUnknownException(CorosyncStatus.BAD_HANDLE, LEFT));
    }

    private synchronized GroupMember self() {
        return session.self();
    }

    private final class Listener implements GroupListener {
        @Override
        public void membershipChanged(GroupChange change) {
            if (!change.members().contains(self())) {
                outbox.forgetInFlight();
            }
            noteLateMembers(change);
            parts.retain(change.members());
            requests.setPeers(change.members());
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            if (sender.equals(self())) {
                outbox.delivered(message);
            }
            ByteBuffer bytes = message.slice();
            try {
                byte kind = bytes.get();
                if (kind == REQUEST) {
                    enqueue(sender, bytes.getLong(), bytes.slice().asReadOnlyBuffer());
                } else if (new GroupMember(bytes.getInt(), bytes.getInt()).equals(self())) {
                    long number = bytes.getLong();
                    if (kind == RESPONSE_PART) {
                        parts.add(sender, number, bytes.getInt(), bytes.getInt(), bytes);
                    } else {
                        byte[] response = new byte[bytes.remaining()];
                        bytes.get(response);
                        requests.responded(number, sender, kind == RESPONSE ? response : null);
                    }
                }
            } catch (BufferUnderflowException e) {
                LOG.warn("Dropped a message from member {} that is neither a request nor a response", sender);
            }
        }

        @Override
        public void sessionEnded(String reason) {
            failPending();
        }
    }

    private void enqueue(GroupMember requester, long number, ByteBuffer request) {
        if (requester.equals(self())) {
            requests.expect(number, recipients(number));
        }
        boolean wasSkipping = isSkipping;
        isSkipping = backlogBytes.get() >= Limits.MAX_LISTENER_BACKLOG_BYTES;
        if (isSkipping) {
            if (!wasSkipping) {
                LOG.warn("The responder of the group {} is blocked or slow, so requests are skipped", session.group());
            }
            sendNoResponse(requester, number);
            return;
        }
        long bytes = (long) request.remaining() + REQUEST_OVERHEAD_BYTES;
        backlogBytes.addAndGet(bytes);
        // A slow ring slows the responder down, so that its responses cannot fill the heap.
        lastResponse = lastResponse
                .exceptionally(failure -> null)
                .thenCompose(previous -> outbox.capacity())
                .thenRunAsync(
                        () -> {
                            backlogBytes.addAndGet(-bytes);
                            respond(requester, number, request);
                        },
                        callbacks::runApplication);
    }

    private void respond(GroupMember requester, long number, ByteBuffer request) {
        boolean hasResponded = callbacks.callListener("responder of the group " + session.group(), () -> {
            byte[] response = Objects.requireNonNull(responder.answer(requester, request), "The response is null.");
            if (response.length > PART_BYTES) {
                sendInParts(requester, number, response);
            } else {
                sendWhole(requester, number, response);
            }
        });
        if (!hasResponded) {
            sendNoResponse(requester, number);
        }
    }

    private void sendInParts(GroupMember requester, long number, byte[] response) {
        for (int offset = 0, length; offset < response.length; offset += length) {
            length = Math.min(PART_BYTES, response.length - offset);
            outbox.send(header(RESPONSE_PART, requester, number, 2 * Integer.BYTES + length)
                    .putInt(response.length)
                    .putInt(offset)
                    .put(response, offset, length)
                    .flip());
        }
    }

    private void sendWhole(GroupMember requester, long number, byte[] response) {
        outbox.send(
                header(RESPONSE, requester, number, response.length)
                        .put(response)
                        .flip(),
                failure -> {
                    LOG.warn("Gave up a response to member {}: {}", requester, failure.getMessage());
                    sendNoResponse(requester, number);
                });
    }

    private void sendNoResponse(GroupMember requester, long number) {
        outbox.send(header(NO_RESPONSE, requester, number, 0).flip());
    }

    private static ByteBuffer header(byte kind, GroupMember requester, long number, int bodyBytes) {
        return ByteBuffer.allocate(1 + 2 * Integer.BYTES + Long.BYTES + bodyBytes)
                .put(kind)
                .putInt(requester.nodeId())
                .putInt(requester.processId())
                .putLong(number);
    }
}
