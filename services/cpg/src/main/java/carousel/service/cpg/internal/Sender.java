package carousel.service.cpg.internal;

import carousel.api.CorosyncException;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.FragmentType;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.service.ServiceContext;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/** Sends the joins, leaves and messages of sessions as fast as the ring accepts them. Use it on the event loop only. */
final class Sender {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** A message that belongs to no local session. */
    private record PriorityMessage(int nodeId, ByteBuffer message) {}

    private final CpgService service;

    private final Queue<PriorityMessage> priorityQueue = new ArrayDeque<>();
    /** Index of the session whose turn it is. */
    private int turn;

    /** Whether the latest pump left a queued message that the ring had no capacity for. */
    private boolean isWaitingForRing;

    /** The messages that the ring has accepted, but whose futures have not been completed yet. */
    private List<Session.Pending> accepted = new ArrayList<>();

    Sender(CpgService service) {
        this.service = service;
    }

    /**
     * Queues a message ahead of the messages of all local sessions. This is used for the messages of satellites, and
     * for the leave message that cancels a group join whose session closed before the join was delivered.
     *
     * @param nodeId the sender: this node or one of its satellites
     */
    void sendFirst(int nodeId, ByteBuffer message) {
        priorityQueue.add(new PriorityMessage(nodeId, message));
    }

    /** Discards the unsent messages of all satellites except these, here and in the ring's send queue. */
    void retainSatellites(ServiceContext ring, Set<Integer> nodeIds) {
        PriorityMessage head = priorityQueue.peek();
        priorityQueue.removeIf(queued -> queued.nodeId() != ring.nodeId() && !nodeIds.contains(queued.nodeId()));
        if (head != null && head.nodeId() != ring.nodeId() && !nodeIds.contains(head.nodeId())) {
            service.limit().reset();
        }
        ring.retainForeignSenders(nodeIds);
    }

    boolean hasPriorityMessages() {
        return !priorityQueue.isEmpty();
    }

    /**
     * Sends until the sessions' queues are empty or the ring's send queue is full. Returns the number of session
     * messages sent.
     */
    int pump(ServiceContext ring, List<Session> sessions) {
        isWaitingForRing = !sendAll(ring, sessions);
        int count = accepted.size();
        accepted.removeIf(request -> !request.reportsSuccess);
        if (!accepted.isEmpty()) {
            List<Session.Pending> done = accepted;
            accepted = new ArrayList<>();
            service.complete(new SendCompletions(done, service::complete));
        }
        return count;
    }

    boolean isWaitingForRing() {
        return isWaitingForRing;
    }

    /** Returns false if the ring's send queue is full. */
    private boolean sendAll(ServiceContext ring, List<Session> sessions) {
        if (!sendPriorityMessages(ring) || !sendJoinsAndLeaves(ring, sessions)) {
            return false;
        }
        // Serve the sessions round robin, so that none starves the others. Resume with the session whose turn it was
        // when the ring's send queue became full.
        Session[] all = sessions.toArray(Session[]::new);
        int idle = 0;
        while (idle < all.length) {
            turn = turn < all.length ? turn : 0;
            Session session = all[turn];
            Session.Pending first =
                    session.state == Session.State.JOINED && !session.isClosed() ? session.first() : null;
            if (first == null || service.isPaused(session)) {
                idle++;
            } else if (send(ring, session, first)) {
                idle = 0;
            } else {
                return false;
            }
            turn++;
        }
        return true;
    }

    private boolean sendPriorityMessages(ServiceContext ring) {
        for (PriorityMessage next = priorityQueue.peek(); next != null; next = priorityQueue.peek()) {
            if (!service.limit().sendQueued(ring, next.nodeId(), next.message())) {
                return false;
            }
            priorityQueue.remove();
        }
        return true;
    }

    private boolean sendJoinsAndLeaves(ServiceContext ring, List<Session> sessions) {
        for (Session session : sessions) {
            if (session.isClosed()) {
                session.failPending();
                if (session.isClosedBeforeJoin()) {
                    service.finish(session);
                } else if (session.state == Session.State.JOINED) {
                    session.state = Session.State.LEAVING;
                }
            }
            if (session.state == Session.State.JOINING) {
                ByteBuffer join =
                        CpgMessages.process(CpgMessages.PROCJOIN, session.name(), session.processId(), Reason.JOIN);
                if (!service.limit().send(ring, ring.nodeId(), join)) {
                    return false;
                }
                session.state = Session.State.JOIN_SENT;
            } else if (session.state == Session.State.LEAVING) {
                if (!sendLeave(ring, session.name(), session.processId(), session.leaveReason())) {
                    return false;
                }
                session.state = Session.State.LEAVE_SENT;
            }
        }
        return true;
    }

    /** Sends a session's message immediately. Returns false if the ring's send queue is full. */
    boolean offer(ServiceContext ring, Session session, ByteBuffer message) {
        return ring.multicast(session.header(message.remaining()), message);
    }

    private static boolean sendLeave(ServiceContext ring, GroupName group, int processId, Reason reason) {
        return ring.multicast(CpgMessages.process(CpgMessages.PROCLEAVE, group, processId, reason), EMPTY);
    }

    /** Sends a message, or as many fragments of a long one as fit. Returns false if the ring's send queue is full. */
    private boolean send(ServiceContext ring, Session session, Session.Pending request) {
        if (request instanceof Session.PendingFragment || request.sizeBytes() > Cpg.MAX_ATOMIC_MESSAGE_BYTES) {
            return sendFragments(ring, session, request);
        }
        boolean isAccepted = request.isForObservers
                ? sendToObservers(ring, session, request.message)
                : offer(ring, session, request.message);
        if (isAccepted) {
            done(session, request);
        }
        return isAccepted;
    }

    /**
     * Sends a message from one of the node's own services to the applications that have joined the service's group. The
     * message carries process id 0, so that the services on other nodes ignore it.
     */
    private static boolean sendToObservers(ServiceContext ring, Session session, ByteBuffer message) {
        ByteBuffer header = CpgMessages.newMcastHeader();
        CpgMessages.putMcast(header, session.name(), new GroupMember(ring.nodeId(), 0), message.remaining());
        return ring.multicast(header, message);
    }

    private boolean sendFragments(ServiceContext ring, Session session, Session.Pending request) {
        try {
            boolean isAccepted = request instanceof Session.PendingFragment fragment
                    ? session.fragments().send(ring, fragment.type, fragment.messageBytes, fragment.message)
                    : sendRemainder(ring, session, request);
            if (isAccepted) {
                done(session, request);
            }
            return isAccepted;
        } catch (CorosyncException cancelled) {
            if (session.take(request)) {
                service.fail(request, cancelled);
            }
            return true;
        }
    }

    /** Sends the unsent part of a long message. Returns false if the ring's send queue is full. */
    private static boolean sendRemainder(ServiceContext ring, Session session, Session.Pending request) {
        int length = request.sizeBytes();
        while (request.sentBytes < length) {
            int fragmentBytes = Math.min(length - request.sentBytes, Cpg.MAX_ATOMIC_MESSAGE_BYTES);
            FragmentType type = request.sentBytes == 0
                    ? FragmentType.FIRST
                    : request.sentBytes + fragmentBytes == length ? FragmentType.LAST : FragmentType.CONTINUED;
            ByteBuffer bytes = request.message.slice(request.message.position() + request.sentBytes, fragmentBytes);
            if (!session.fragments().send(ring, type, length, bytes)) {
                return false;
            }
            request.sentBytes += fragmentBytes;
        }
        return true;
    }

    private void done(Session session, Session.Pending request) {
        if (session.take(request)) {
            accepted.add(request);
        }
    }

    /** Sends a leave for each local session when the service stops. Gives up when the ring's send queue is full. */
    void sendFinalLeaves(ServiceContext ring, List<Session> sessions) {
        boolean isSent = sendPriorityMessages(ring);
        priorityQueue.clear();
        if (!isSent) {
            return; // the other nodes remove this node's group members at the next ring change
        }
        for (Session session : sessions) {
            boolean known = session.state == Session.State.JOIN_SENT
                    || session.state == Session.State.JOINED
                    || session.state == Session.State.LEAVING;
            Reason reason = session.isClosed() ? session.leaveReason() : Reason.PROCDOWN;
            if (known && !sendLeave(ring, session.name(), session.processId(), reason)) {
                return; // the other nodes remove the remaining members at the next ring change
            }
        }
    }
}
