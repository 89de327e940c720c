package carousel.ipc.internal.cpg;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.FragmentType;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.FragmentListener;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcSession;
import carousel.api.totem.RingId;
import carousel.ipc.internal.message.ClientQuota;
import carousel.ipc.internal.message.ClientReplies;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's cpg connection, which joins at most one group. Its listener runs on the event loop, so delivered
 * messages go into the client's shared memory without an intermediate queue.
 */
final class CpgIpcSession implements IpcSession {
    private static final Logger LOG = LoggerFactory.getLogger("CPG");

    /** The error at the end of an iteration ({@code CS_ERR_NO_SECTIONS}). */
    private static final int NO_SECTIONS = 27;

    private enum State {
        UNJOINED,
        JOIN_STARTED,
        JOINED,
        LEAVE_STARTED
    }

    private final Cpg cpg;
    private final CompletableFuture<Integer> nodeId;
    private final IpcClient client;
    private final ClientReplies replies;
    private final Map<Long, Iteration> iterations = new HashMap<>();
    private final ClientQuota.Account iterationAccount;
    private final AutoCloseable ringSubscription;
    private final ZeroCopyBuffers zeroCopy;
    private final LongMessageBudget longMessages;
    private final LargeGroups largeGroups;
    private long lastHandle;

    private State state = State.UNJOINED;
    private @Nullable Membership membership;
    private @Nullable FragmentSender fragments;

    CpgIpcSession(
            Cpg cpg,
            ZeroCopyBuffers zeroCopy,
            LongMessageBudget longMessages,
            LargeGroups largeGroups,
            ClientQuota.Account iterationAccount,
            CompletableFuture<Integer> nodeId,
            IpcClient client) {
        this.longMessages = longMessages;
        this.largeGroups = largeGroups;
        this.iterationAccount = iterationAccount;
        this.zeroCopy = zeroCopy;
        this.cpg = cpg;
        this.nodeId = nodeId;
        this.client = client;
        replies = new ClientReplies(client);
        client.setFlowGroup(new Object());
        ringSubscription = cpg.trackRing(client.loop(), (ring, members) -> {
            if (membership == null) { // a group member gets the event through its group listener
                client.send(CpgResponses.ring(ring, members));
            }
        });
    }

    @Override
    public Progress request(int requestId, ByteBuffer request) {
        return switch (requestId) {
            case CpgRequests.MULTICAST -> multicast(request);
            case CpgRequests.PART -> part(request);
            case CpgRequests.JOIN -> join(request);
            case CpgRequests.LEAVE -> leave();
            case CpgRequests.MEMBERSHIP -> membership(request);
            case CpgRequests.LOCAL_NODE -> respondWhenDone(CpgResponses.LOCAL_NODE, nodeId, CpgResponses::localNode);
            case CpgRequests.ITERATE -> iterate(request);
            case CpgRequests.NEXT -> next(request);
            case CpgRequests.ITERATION_END -> endIteration(request);
            case CpgRequests.FINALIZE -> {
                abandon();
                yield respond(CpgResponses.ok(CpgResponses.FINALIZED));
            }
            case CpgRequests.ZERO_COPY_ALLOCATE -> allocate(request);
            case CpgRequests.ZERO_COPY_FREE ->
                respond(
                        zeroCopy.free(CpgRequests.zeroCopyAddress(request))
                                ? CpgResponses.ok(CpgResponses.ZERO_COPY)
                                : CpgResponses.error(CpgResponses.ZERO_COPY, CorosyncStatus.INVALID_PARAM));
            default -> execute(request);
        };
    }

    private Progress respond(ByteBuffer answer) {
        return replies.now(answer);
    }

    private <T> Progress respondWhenDone(int responseId, CompletableFuture<T> result, Function<T, ByteBuffer> answer) {
        return replies.when(result, answer, status -> CpgResponses.error(responseId, status));
    }

    // ---- groups

    private Progress join(ByteBuffer request) {
        GroupName group = CpgRequests.group(request);
        int processId = CpgRequests.processId(request);
        if (group == null) {
            return respond(CpgResponses.error(CpgResponses.JOIN, CorosyncStatus.NAME_TOO_LONG));
        }
        if (processId == 0) {
            return respond(CpgResponses.error(CpgResponses.JOIN, CorosyncStatus.INVALID_PARAM));
        }
        if (state != State.UNJOINED) {
            return respond(CpgResponses.error(
                    CpgResponses.JOIN, state == State.LEAVE_STARTED ? CorosyncStatus.BUSY : CorosyncStatus.EXIST));
        }
        JoinRequest join = JoinRequest.of(group).withProcessId(processId).onLoop(client.loop());
        if ((CpgRequests.flags(request) & CpgRequests.CURRENT_RING) != 0) {
            join = join.withCurrentRing();
        }
        Membership created = new Membership(group, processId);
        try {
            created.session = cpg.join(join, created);
        } catch (CorosyncException e) {
            return respond(CpgResponses.error(CpgResponses.JOIN, e.status()));
        }
        membership = created;
        fragments = new FragmentSender(client, created.session(), longMessages);
        client.setFlowGroup(group);
        state = State.JOIN_STARTED;
        return replies.status(CpgResponses.JOIN, created.response.await(created.session()));
    }

    private Progress leave() {
        Membership joined = membership;
        if (joined == null || state != State.JOINED) {
            return respond(CpgResponses.error(
                    CpgResponses.LEAVE, state == State.JOIN_STARTED ? CorosyncStatus.BUSY : CorosyncStatus.NOT_EXIST));
        }
        state = State.LEAVE_STARTED;
        joined.session().close();
        return respond(CpgResponses.ok(CpgResponses.LEAVE));
    }

    private Progress multicast(ByteBuffer request) {
        Membership joined = membership;
        if (joined == null || state == State.LEAVE_STARTED) {
            LOG.warn("Dropped a message from process {}, which has not joined a group.", client.processId());
            return Progress.DONE;
        }
        ByteBuffer message = CpgRequests.message(request);
        if (message == null) {
            LOG.warn("Dropped a message from process {}, because its length field is invalid.", client.processId());
            return Progress.DONE;
        }
        try {
            return !client.isCongested() && joined.session().offer(message) ? Progress.DONE : Progress.NO_CAPACITY;
        } catch (CorosyncException e) {
            LOG.warn("A message of process {} cannot be sent: {}", client.processId(), e.getMessage());
            return Progress.DONE;
        }
    }

    private Progress allocate(ByteBuffer request) {
        try {
            zeroCopy.allocate(CpgRequests.zeroCopyPath(request), CpgRequests.zeroCopyBytes(request));
            return respond(CpgResponses.ok(CpgResponses.ZERO_COPY));
        } catch (CorosyncException e) {
            LOG.debug("{}", e.getMessage());
            return respond(CpgResponses.error(CpgResponses.ZERO_COPY, e.status()));
        }
    }

    /** Multicasts a message from a zero-copy buffer. Unlike with an ordinary multicast, the client gets a response. */
    private Progress execute(ByteBuffer request) {
        ByteBuffer shared = zeroCopy.request(CpgRequests.zeroCopyAddress(request));
        if (shared == null) {
            return respond(CpgResponses.error(CpgResponses.MULTICAST, CorosyncStatus.INVALID_PARAM));
        }
        return multicast(shared) == Progress.NO_CAPACITY
                ? respond(CpgResponses.error(CpgResponses.MULTICAST, CorosyncStatus.TRY_AGAIN))
                : respond(CpgResponses.ok(CpgResponses.MULTICAST));
    }

    private Progress part(ByteBuffer request) {
        if (fragments == null || state != State.JOINED) {
            return respond(CpgResponses.error(
                    CpgResponses.PART, state == State.JOIN_STARTED ? CorosyncStatus.BUSY : CorosyncStatus.NOT_EXIST));
        }
        return fragments.send(request);
    }

    private Progress membership(ByteBuffer request) {
        GroupName group = CpgRequests.group(request);
        return group == null
                ? respond(CpgResponses.error(CpgResponses.MEMBERSHIP, CorosyncStatus.NAME_TOO_LONG))
                : respondWhenDone(CpgResponses.MEMBERSHIP, cpg.members(group), CpgResponses::membership);
    }

    // ---- iteration

    private Progress iterate(ByteBuffer request) {
        int type = CpgRequests.iterationType(request);
        GroupName group = type == CpgRequests.ONE_GROUP ? CpgRequests.group(request) : GroupName.of(new byte[0]);
        if (group == null || type < CpgRequests.NAMES || type > CpgRequests.ALL) {
            return respond(CpgResponses.error(CpgResponses.ITERATE, CorosyncStatus.INVALID_PARAM));
        }
        return respondWhenDone(CpgResponses.ITERATE, cpg.groups(), groups -> {
            Iteration iteration = new Iteration(type, group, groups);
            if (!iterationAccount.tryTake(iteration.size())) {
                return CpgResponses.error(CpgResponses.ITERATE, CorosyncStatus.TOO_BIG);
            }
            iterations.put(++lastHandle, iteration);
            return CpgResponses.iteration(lastHandle);
        });
    }

    private Progress next(ByteBuffer request) {
        Iteration iteration = iterations.get(CpgRequests.handle(request));
        if (iteration == null) {
            return respond(CpgResponses.error(CpgResponses.NEXT, CorosyncStatus.LIBRARY));
        }
        ByteBuffer next = iteration.next();
        return respond(next == null ? CpgResponses.error(CpgResponses.NEXT, NO_SECTIONS) : next);
    }

    private Progress endIteration(ByteBuffer request) {
        Iteration iteration = iterations.remove(CpgRequests.handle(request));
        if (iteration == null) {
            return respond(CpgResponses.error(CpgResponses.ITERATION_END, CorosyncStatus.LIBRARY));
        }
        iterationAccount.release(iteration.size());
        return respond(CpgResponses.ok(CpgResponses.ITERATION_END));
    }

    // ---- closing

    @Override
    public void closed() {
        abandon();
        iterations.values().forEach(iteration -> iterationAccount.release(iteration.size()));
        iterations.clear();
        zeroCopy.close();
        try {
            ringSubscription.close();
        } catch (Exception e) {
            LOG.debug("Cannot cancel the subscription to ring changes", e);
        }
    }

    private void abandon() {
        Membership joined = membership;
        leftGroup();
        if (joined != null) {
            joined.session().abandon();
        }
    }

    /** Resets the membership. The client's unread events then no longer delay the senders in its former group. */
    private void leftGroup() {
        membership = null;
        state = State.UNJOINED;
        if (fragments != null) {
            fragments.release();
            fragments = null;
        }
        client.setFlowGroup(new Object());
    }

    private final class Membership implements FragmentListener {
        private final GroupName group;
        private final int processId;
        private final ByteBuffer messageHead;
        private final JoinResponse response;
        private @Nullable ByteBuffer partHead;
        private @Nullable CpgSession session;
        private boolean wasTruncated;

        Membership(GroupName group, int processId) {
            this.group = group;
            this.processId = processId;
            messageHead = CpgResponses.newMessage(group);
            response = new JoinResponse(cpg, group, client.loop());
        }

        CpgSession session() {
            CpgSession joined = session;
            if (joined == null) {
                throw new IllegalStateException("The client has not finished joining its process group yet.");
            }
            return joined;
        }

        private boolean isSelf(GroupMember member) {
            return member.processId() == processId
                    && member.nodeId() == session().self().nodeId();
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            int length = message.remaining();
            if (length <= Cpg.MAX_ATOMIC_MESSAGE_BYTES) {
                CpgResponses.putMessage(messageHead, sender, length);
                client.send(messageHead, message);
            } else {
                send(sender, length, Fragment.split(message, true, true));
            }
        }

        @Override
        public void fragmentDelivered(GroupMember sender, FragmentType type, int messageBytes, ByteBuffer fragment) {
            send(sender, messageBytes, Fragment.split(fragment, type));
        }

        private void send(GroupMember sender, int messageBytes, List<Fragment> parts) {
            ByteBuffer head = partHead;
            if (head == null) {
                head = CpgResponses.newPartMessage(group);
                partHead = head;
            }
            for (Fragment part : parts) {
                CpgResponses.putPartMessage(
                        head,
                        sender,
                        messageBytes,
                        part.bytes().remaining(),
                        part.type().number());
                client.send(head, part.bytes());
            }
        }

        @Override
        public void membershipChanged(GroupChange change) {
            if (state == State.JOIN_STARTED && change.joined().stream().anyMatch(joined -> isSelf(joined.member()))) {
                state = State.JOINED;
            }
            if (!wasTruncated && change.members().size() > LargeGroups.MAX_MEMBERS) {
                wasTruncated = true;
                largeGroups.warn(group, processId, client.loop().nanoTime());
            }
            for (GroupChange part : LargeGroups.split(change, session().self())) {
                client.send(CpgResponses.change(group, part));
            }
            if (state == State.LEAVE_STARTED && change.left().stream().anyMatch(left -> isSelf(left.member()))) {
                leftGroup();
            }
        }

        @Override
        public void ringChanged(RingId ring, List<Integer> members) {
            client.send(CpgResponses.ring(ring, members));
        }

        @Override
        public void sendQueueAvailable() {
            client.resume();
        }

        @Override
        public void sessionEnded(String reason) {
            if (state == State.JOIN_STARTED && response.sessionEnded()) {
                leftGroup(); // The response to the join has the error, and the client may try again.
                return;
            }
            LOG.debug("Disconnecting process {}: {}", client.processId(), reason);
            client.close();
        }
    }
}
