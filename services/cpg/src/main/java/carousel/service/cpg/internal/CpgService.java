package carousel.service.cpg.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.DatagramListener;
import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.cpg.RingListener;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.api.loop.LoopTimer;
import carousel.api.service.ClusterService;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import carousel.common.log.LogLimiter;
import carousel.service.cpg.internal.datagram.DatagramRouter;
import carousel.service.cpg.internal.limit.MembershipLimits;
import carousel.text.Printable;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The cpg service (id 2): applies the ordered messages to the groups. Sessions survive a restart of the node: they wait
 * while it is stopped, and then rejoin their groups.
 */
final class CpgService implements ClusterService {
    private static final int FUNCTIONS = 7;
    private static final Logger LOG = SubsystemLog.of("CPG");

    private final Executor results;
    private final ListenerBacklog backlog;
    private final MessageMemory memory = new MessageMemory();
    private final GroupTable groups = new GroupTable();
    private final Sender sender = new Sender(this);
    private final GroupLimit limit = new GroupLimit(this, groups, sender);
    private final LingerPolicy lingerPolicy = new LingerPolicy();
    private final SessionDelivery delivery;
    private final SatelliteRelay relay = new SatelliteRelay(this, groups, sender);
    private final DatagramRouter datagrams = new DatagramRouter(groups, relay);
    private final GroupQueries queries = new GroupQueries(groups);
    private final MembershipSync sync = new MembershipSync(this, groups, relay, queries);

    /** The sessions that have not ended. Modified by any thread. */
    private final List<Session> sessions = new CopyOnWriteArrayList<>();

    private final ProcessIds processIds = new ProcessIds();

    /** Guarded by {@link #sessions}. */
    private final LogLimiter rejections = LogLimiter.every(Duration.ofSeconds(10));

    /** Set on the event loop, read by any thread. */
    private volatile @Nullable ServiceContext context;

    private volatile String clusterName = "";

    private volatile int nodeId;
    private volatile boolean mayHaveSupervisorState;

    private final List<RingTracker> ringTrackers = new CopyOnWriteArrayList<>();

    private final AtomicBoolean pumpScheduled = new AtomicBoolean();

    /**
     * The stop request, or null. Any thread may set it, once, when the bundle stops. From then on new sessions are
     * rejected, and existing sessions end when the service is detached from the node.
     */
    private volatile @Nullable Stop stop;

    /**
     * Counts the delivered messages. Group joins and the first fragments of messages record this count, which shows
     * whether a session joined its group before a fragmented message began.
     */
    private long deliveries;

    private @Nullable LoopTimer lingerTimer;

    private record Stop(String reason, Runnable onStopped) {}

    /**
     * Creates a service that is not attached to a node yet.
     *
     * @param results completes the futures of applications, so that their code never runs on the event loop. It must
     *     run tasks concurrently, so that one task never waits for another
     * @param backlog limits the data queued for listeners
     */
    CpgService(Executor results, ListenerBacklog backlog) {
        this.results = results;
        this.backlog = backlog;
        delivery = new SessionDelivery(groups, backlog, memory, sessions, this::atEndOfTurn);
    }

    // ---- from any thread

    /**
     * Creates a session that joins a group. Unless the request specifies a process id, the session uses the JVM's
     * process id, or a synthetic id if the JVM's id is already in the group.
     */
    Session join(JoinRequest request, GroupListener listener, Executor executor) {
        Session session;
        synchronized (sessions) {
            Stop stopped = stop;
            if (stopped != null) {
                throw new CorosyncException(CorosyncStatus.LIBRARY, stopped.reason());
            }
            if (!(listener instanceof InternalGroupListener)) {
                requireCapacity(request.group());
            }
            int processId = processIds.choose(request, listener instanceof InternalGroupListener);
            processIds.requireAbsent(request.group(), processId);
            session = new Session(this, request, processId, listener, executor);
            if (listener instanceof InternalGroupListener
                    && session.group().equals(InternalGroup.SUPERVISORS.groupName())) {
                mayHaveSupervisorState = true;
            }
            processIds.add(session);
            sessions.add(session);
        }
        wake();
        return session;
    }

    /** Logs a rejection too, because a C client receives only the status. */
    private void requireCapacity(GroupName group) {
        MembershipLimits.checkNode(sessions.size()).ifPresent(reason -> {
            if (rejections.tryAcquire(System.nanoTime())) {
                LOG.warn(
                        "Rejected a join of group {}. {}{}",
                        Printable.of(group.toString()),
                        reason,
                        rejections.takeSuffix());
            }
            throw new CorosyncException(CorosyncStatus.TOO_BIG, reason);
        });
    }

    /** Checks whether an earlier supervisor has left its files. Blocks on the disk. Call it before attaching. */
    void findSupervisorState(Path stateDirectory) {
        // A directory that cannot be read is no evidence of their absence.
        mayHaveSupervisorState = !Files.notExists(stateDirectory.resolve("sam/.maintenance"))
                || !Files.notExists(stateDirectory.resolve("sam/.fencing-token"));
    }

    boolean mayHaveSupervisorState() {
        return mayHaveSupervisorState;
    }

    Set<Integer> nodesWithoutSupervisorState(RingId ring) {
        return groups.participants().nodesWithoutSupervisorState(ring);
    }

    /** Makes a closed session leave its group. */
    void leave(Session session) {
        if (context == null && sessions.contains(session)) {
            finish(session);
        } else {
            wake();
        }
    }

    /**
     * Schedules the sending of queued messages on the event loop. Further calls have no effect until that task runs.
     */
    void wake() {
        ServiceContext attached = context;
        if (attached != null
                && !pumpScheduled.get()
                && pumpScheduled.compareAndSet(false, true)
                && !attached.loop().tryExecute(this::pump)) {
            pumpScheduled.set(false);
        }
    }

    /** Resumes paused senders after a listener has emptied its queue. */
    void listenerDrained() {
        if (backlog.takeWasHigh()) {
            wake();
        }
    }

    int nodeId() {
        return nodeId;
    }

    /** Returns the relay that sends and receives for this node's satellites. Use it on the event loop only. */
    SatelliteRelay relay() {
        return relay;
    }

    GroupLimit limit() {
        return limit;
    }

    /** Returns whether a node is in the current ring, even if that is still being synchronised. */
    boolean isRingNode(int node) {
        return sync.isMember(node);
    }

    DatagramRouter datagrams() {
        return datagrams;
    }

    @Nullable
    ServiceContext context() {
        return context;
    }

    List<Integer> ringMembers() {
        return sync.ringMembers();
    }

    RingId ring() {
        return sync.ring();
    }

    ListenerBacklog backlog() {
        return backlog;
    }

    MessageMemory memory() {
        return memory;
    }

    /** Returns the size of all incomplete fragmented messages. Call only on the event loop. */
    long assembledBytes() {
        return groups.assembledBytes();
    }

    /** Completes a result on another thread, so that application code never runs on the event loop. */
    void complete(Runnable result) {
        results.execute(result);
    }

    void fail(CompletableFuture<?> future, CorosyncException problem) {
        results.execute(() -> future.completeExceptionally(problem));
    }

    AutoCloseable trackRing(Executor executor, RingListener listener) {
        RingTracker tracker = new RingTracker(executor, listener);
        ringTrackers.add(tracker);
        return () -> ringTrackers.remove(tracker);
    }

    Iterable<RingTracker> ringTrackers() {
        return ringTrackers;
    }

    CompletableFuture<SortedMap<GroupName, List<GroupMember>>> groups() {
        return query(MemberLists.ALL_GROUPS, found -> found);
    }

    CompletableFuture<List<GroupMember>> members(GroupName name) {
        return query(name, found -> found.getOrDefault(name, List.of()));
    }

    private <T> CompletableFuture<T> query(
            GroupName name, Function<SortedMap<GroupName, List<GroupMember>>, T> select) {
        CompletableFuture<T> result = new CompletableFuture<>();
        ServiceContext attached = context;
        boolean isSubmitted = attached != null
                && attached.loop().tryExecute(() -> {
                    queries.lookUp(name, found -> complete(() -> result.complete(select.apply(found))));
                    if (attached.isSynchronised()) {
                        queries.send(attached);
                    }
                });
        if (!isSubmitted) {
            fail(result, new CorosyncException(CorosyncStatus.LIBRARY, "The node is not running."));
        }
        return result;
    }

    /**
     * Ends all sessions as soon as the service is detached, because the bundle is stopping.
     *
     * @param reason the message for applications
     * @param onStopped runs when all sessions have ended; it may run twice
     */
    void stop(String reason, Runnable onStopped) {
        Stop stopped = new Stop(reason, onStopped);
        synchronized (sessions) {
            stop = stopped;
        }
        if (context == null) {
            endSessions(stopped);
        }
    }

    private void endSessions(Stop stopped) {
        for (Session session : List.copyOf(sessions)) {
            if (remove(session)) {
                if (!session.isClosed()) {
                    session.mailbox.postLast(() -> session.listener.sessionEnded(stopped.reason()));
                }
                session.mailbox.close();
                session.end(stopped.reason());
            }
        }
        stopped.onStopped().run();
    }

    // ---- on the event loop

    @Override
    public int id() {
        return CpgMessages.SERVICE_ID;
    }

    @Override
    public String name() {
        return "cpg";
    }

    @Override
    public String description() {
        return "corosync cluster closed process group service v1.01";
    }

    @Override
    public int functions() {
        return FUNCTIONS;
    }

    @Override
    public void attach(ServiceContext newContext) {
        nodeId = newContext.nodeId();
        sync.reset();
        limit.reset();
        memory.attach(newContext.loop());
        datagrams.attach(newContext);
        pumpScheduled.set(false); // the restarted node may have a different event loop
        clusterName = newContext.clusterName();
        context = newContext;
    }

    /**
     * Returns the name of the cluster. It stays while the node restarts, because listeners still handle earlier events.
     */
    String clusterName() {
        return clusterName;
    }

    @Override
    public void detach() {
        ServiceContext attached = context;
        if (attached == null) {
            return;
        }
        delivery.endTurn();
        relay.dismissAll();
        sender.sendFinalLeaves(attached, sessions);
        if (lingerTimer != null) {
            lingerTimer.cancel();
            lingerTimer = null;
        }
        context = null;
        memory.detach();
        datagrams.detach();
        for (Group group : groups.removeAll()) {
            group.assemblies().dropAll();
            List<Changed> left = changes(group.members().list(), Reason.NODEDOWN);
            group.members().clear();
            group.announce(left, List.of());
        }
        queries.setKnowsAllGroups(true);
        for (Session session : sessions) {
            if (session.isClosed()) {
                finish(session);
            } else {
                session.rejoin();
            }
        }
        Stop stopped = stop;
        if (stopped != null) {
            endSessions(stopped);
        }
    }

    static List<Changed> changes(Iterable<GroupMember> members, Reason reason) {
        List<Changed> changes = new ArrayList<>();
        members.forEach(member -> changes.add(new Changed(member, reason)));
        return changes;
    }

    private void atEndOfTurn(Runnable task) {
        ServiceContext attached = context;
        if (attached == null || !attached.loop().tryExecute(task)) {
            task.run();
        }
    }

    private void pump() {
        pump(false);
    }

    private void pump(boolean ringHasCapacity) {
        pumpScheduled.set(false);
        ServiceContext attached = context;
        if (attached != null && attached.isSynchronised()) {
            int messages = sender.pump(attached, sessions);
            if (lingerPolicy.shouldLinger(messages, attached.loop().nanoTime())) {
                linger(attached);
            }
            for (Session session : sessions) {
                notifyIfUnblocked(session, ringHasCapacity);
            }
            relay.sendQueueAvailable();
            queries.send(attached);
        }
    }

    /**
     * Polls the send queues after a short delay and ignores wake-ups until then. Otherwise the event loop would preempt
     * a busy sending thread at every message.
     */
    private void linger(ServiceContext attached) {
        LoopTimer timer = lingerTimer;
        if (timer == null) {
            timer = attached.loop().newTimer(this::pump);
            lingerTimer = timer;
        }
        if (pumpScheduled.compareAndSet(false, true)) {
            timer.start(LingerPolicy.LINGER_NANOS);
        }
    }

    /**
     * Notifies a session whose send was rejected that it may retry, once the reason for the rejection no longer
     * applies. Notifying it earlier would make it retry in a busy loop.
     */
    private void notifyIfUnblocked(Session session, boolean ringHasCapacity) {
        boolean isUnblocked = switch (session.blockReason) {
            case NONE -> false;
            case JOINING -> session.state == Session.State.JOINED;
            case PENDING -> !session.isPending();
            case BACKLOG -> !isPaused(session);
            case RING -> ringHasCapacity;
        };
        if (isUnblocked && !session.isClosed()) {
            session.blockReason = Session.BlockReason.NONE;
            session.mailbox.post(0, session.listener::sendQueueAvailable);
        }
    }

    /** Returns whether a session must wait for slow local listeners of its own group, or for the relay. */
    boolean isPaused(Session sender) {
        if (relay.pauses(sender)) {
            return true;
        }
        if (!backlog.isHigh()) {
            return false;
        }
        Group group = groups.find(sender.name());
        return group != null && group.backlogBytes(sender) > backlog.pauseBytes();
    }

    /** Sends a message immediately, or returns why it cannot be sent now. */
    Session.BlockReason offer(Session session, ByteBuffer message) {
        ServiceContext attached = context;
        if (attached == null) {
            return Session.BlockReason.RING;
        }
        Session.BlockReason reason = blockReason(attached, session);
        return reason != Session.BlockReason.NONE || sender.offer(attached, session, message)
                ? reason
                : Session.BlockReason.RING;
    }

    /** Returns why a session must not pass a message to the ring now, or NONE if it may try. */
    Session.BlockReason blockReason(ServiceContext attached, Session session) {
        if (!attached.loop().inEventLoop()) {
            throw new IllegalStateException(
                    "This method must be called on the node's event loop. Use multicast() on other threads.");
        }
        if (session.state != Session.State.JOINED) {
            return Session.BlockReason.JOINING;
        }
        if (session.isPending()) {
            return Session.BlockReason.PENDING;
        }
        if (isPaused(session)) {
            return Session.BlockReason.BACKLOG;
        }
        return attached.isSynchronised() ? Session.BlockReason.NONE : Session.BlockReason.RING;
    }

    /** Returns whether queued messages are waiting for capacity in the ring's send queue. */
    boolean isRingContended() {
        return sender.isWaitingForRing();
    }

    /** Frees a session's place and its process id. Returns false if that has happened already. */
    private boolean remove(Session session) {
        processIds.remove(session);
        return sessions.remove(session);
    }

    /** Removes a session that has left its group. */
    void finish(Session session) {
        remove(session);
        session.mailbox.close();
        session.end("The session of group " + session.name() + " was closed.");
    }

    /** Ends the session of a process for which its group has no place. */
    void reject(GroupName name, int processId, String reason) {
        Session session = processIds.sessionOf(name, processId);
        if (session == null || session.state == Session.State.JOINING) {
            return; // the rejected join was that of an earlier session
        }
        Group group = groups.find(name);
        if (group != null) {
            group.removeSession(session);
        }
        remove(session);
        session.reject(reason);
    }

    /** Returns the number of membership changes of the session's group, or 0 if the group has no members. */
    long changesOf(Session session) {
        Group group = groups.find(session.name());
        return group == null ? 0 : group.changes(session);
    }

    @Override
    public void deliver(int function, int senderNodeId, ByteBuffer message) {
        String error = MemberLists.isMemberList(function, senderNodeId)
                ? MemberLists.validate(message)
                : CpgMessages.validate(function, message);
        if (error != null) {
            LOG.warn(
                    "Dropped a malformed message of type {} from node {}: {}",
                    function,
                    Integer.toUnsignedString(senderNodeId),
                    error);
            return;
        }
        deliveries++;
        if (function != CpgMessages.MCAST) {
            delivery.flush();
        }
        if (limit.consume(function, senderNodeId, message)) {
            return;
        }
        switch (function) {
            case CpgMessages.PROCJOIN -> processJoined(senderNodeId, message);
            case CpgMessages.PROCLEAVE -> processLeft(senderNodeId, message);
            case CpgMessages.JOINLIST -> sync.joinListReceived(senderNodeId, message);
            case CpgMessages.MCAST -> delivery.multicastReceived(senderNodeId, message);
            case CpgMessages.PARTIAL -> delivery.fragmentReceived(senderNodeId, message, deliveries);
            case CpgMessages.DOWNLIST -> sync.downListReceived(senderNodeId, message);
            default -> {} // the obsolete message type DOWNLIST_OLD is ignored
        }
        relay.delivered(function, senderNodeId, CpgMessages.unmarked(function, message));
    }

    private void processJoined(int node, ByteBuffer message) {
        Group known = groups.find(message);
        Group group = known == null ? groups.getOrCreate(CpgMessages.group(message)) : known;
        GroupName name = group.name();
        GroupMember member = new GroupMember(node, CpgMessages.processId(CpgMessages.PROCJOIN, message));
        Session own = node == nodeId ? processIds.sessionOf(name, member.processId()) : null;
        boolean ownJoined = own != null && own.state == Session.State.JOIN_SENT;
        if (own == null && node == nodeId) {
            sender.sendFirst(
                    node, CpgMessages.process(CpgMessages.PROCLEAVE, name, member.processId(), Reason.PROCDOWN));
        } else if (own != null && ownJoined) {
            own.state = Session.State.JOINED;
            own.joinedAt = deliveries;
            if (own.listener instanceof DatagramListener) {
                datagrams.open();
            }
            group.sessions().add(own);
            complete(() -> own.joined.complete(null));
        }
        if (group.members().add(member) || ownJoined) {
            group.announce(List.of(), List.of(new Changed(member, Reason.JOIN)));
        }
        if (own != null && ownJoined && own.wantsCurrentRing()) {
            sync.notifyRing(own);
        }
        wake();
    }

    private void processLeft(int node, ByteBuffer message) {
        Group group = groups.find(message);
        if (group == null) {
            return;
        }
        GroupMember member = new GroupMember(node, CpgMessages.processId(CpgMessages.PROCLEAVE, message));
        if (group.members().remove(member)) {
            group.announce(List.of(new Changed(member, CpgMessages.leaveReason(message))), List.of());
        }
        Session own = node == nodeId ? processIds.sessionOf(group.name(), member.processId()) : null;
        if (own != null && own.state == Session.State.LEAVE_SENT) {
            group.removeSession(own);
            finish(own);
        }
        groups.removeIfEmpty(group);
    }

    // ---- synchronisation

    @Override
    public void syncInit(List<Integer> transitional, List<Integer> members, RingId ring) {
        delivery.flush();
        sync.init(transitional, members, ring);
        if (sync.hasComeAlone()) {
            relay.forgetOtherSatellites();
        }
        relay.ringChanging(transitional, members, ring);
    }

    @Override
    public boolean syncProcess() {
        ServiceContext attached = context;
        return attached == null || sync.process(attached);
    }

    @Override
    public void syncActivate() {
        delivery.flush();
        sync.activate();
        relay.ringChanged();
    }

    @Override
    public void syncAbort() {
        sync.abort();
    }

    @Override
    public void synchronised() {
        pump(true);
        relay.synchronised();
    }

    @Override
    public void sendQueueAvailable() {
        pump(true);
    }
}
