package carousel.service.quorum.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.QuorumConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.service.AbstractClusterService;
import carousel.api.internal.service.LoopCalls;
import carousel.api.loop.LoopTimer;
import carousel.api.quorum.NodeVotes;
import carousel.api.quorum.VotequorumListener;
import carousel.api.service.NodeControl;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import carousel.common.listeners.OrderedListeners;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The votequorum service (id 5): exchanges votes between nodes and reports the results to listeners. Use it on the
 * event loop only. Listeners are called on other threads.
 */
final class VotequorumService extends AbstractClusterService implements VoteCount.Observer, QuorumDeviceState.Cluster {
    private static final Logger LOG = SubsystemLog.of("VOTEQ");
    private static final String KEYS = "quorum.";

    /** The state of the service while it is attached. */
    record Session(
            ServiceContext ring,
            VoteCount count,
            QuorumDeviceState device,
            LoopTimer lastManStandingTimer,
            @Nullable TrackingFile tracking) {}

    private final LoopCalls calls;
    private final OrderedListeners<VotequorumListener> listeners;
    private final QuorumService quorum;
    private final VotequorumKeys keys;

    /** Opens the file that stores the highest expected votes. */
    private final Function<ServiceContext, TrackingFile> tracking;

    private final UnsentMessages outbox = new UnsentMessages();

    private @Nullable Session session;
    private boolean synchronising;
    /** Whether this node has sent its state in the current synchronisation. */
    private boolean isStateSent;
    /** Whether this node's state has changed since it was last sent. */
    private boolean changed;

    VotequorumService(
            LoopCalls calls,
            OrderedListeners<VotequorumListener> listeners,
            QuorumService quorum,
            VotequorumKeys keys,
            Function<ServiceContext, TrackingFile> tracking) {
        super(VoteMessages.SERVICE_ID, "votequorum", "corosync vote quorum service v1.0");
        this.calls = calls;
        this.listeners = listeners;
        this.quorum = quorum;
        this.keys = keys;
        this.tracking = tracking;
        quorum.whenLeaseDecides(this::notifyListeners);
    }

    /** Returns the current vote state, or null while the node is not running. */
    @Nullable
    Session session() {
        return session;
    }

    UnsentMessages outbox() {
        return outbox;
    }

    // ---- called by the engine

    @Override
    public int functions() {
        return VoteMessages.FUNCTIONS;
    }

    @Override
    public boolean isWanted(ClusterConfiguration configuration) {
        return configuration.quorum().provider() == QuorumConfiguration.Provider.VOTEQUORUM;
    }

    @Override
    public void attach(ServiceContext context) {
        VoteRules rules = VoteRules.of(context.control().configuration().quorum(), context.nodeId(), LOG::warn);
        TrackingFile file = rules.start().tracking() ? tracking.apply(context) : null;
        VoteCount count = new VoteCount(context.nodeId(), rules, file == null ? 0 : file.load(), this);
        QuorumDeviceState device = new QuorumDeviceState(this, count, context.loop(), calls);
        LoopTimer lastManStandingTimer = context.loop().newTimer(count::lastManStandingWindowElapsed);
        session = new Session(context, count, device, lastManStandingTimer, file);
        changed = false;
        keys.update(count);
        reportVotes();
        calls.attach(context);
    }

    @Override
    public void detach() {
        Session running = session;
        calls.detach();
        if (running != null) {
            if (running.count.rules().start().allowDownscale()) {
                UnsentMessages.sendNow(running.ring, ownInfo(running.count, VoterFlags.LEAVING));
            }
            running.lastManStandingTimer.cancel();
            running.device.close();
        }
        session = null;
        outbox.clear();
        keys.deleteAll();
    }

    @Override
    public void deliver(int function, int senderNodeId, ByteBuffer message) {
        Session running = session;
        String error = VoteMessages.validate(function, message);
        if (error != null || running == null) {
            LOG.warn(
                    "Dropped a malformed message of type {} from node {}: {}",
                    function,
                    Integer.toUnsignedString(senderNodeId),
                    error);
            return;
        }
        boolean isOwn = senderNodeId == running.ring.nodeId();
        byte[] extraBefore = extraInformationOf(running.count, senderNodeId);
        switch (function) {
            case VoteMessages.NODEINFO -> {
                nodeInfo(running.count, senderNodeId, message);
                if (isOwn) {
                    correctOutdatedReport(running.count, message);
                }
            }
            case VoteMessages.RECONFIGURE -> reconfigured(running.count, message, senderNodeId);
            case VoteMessages.QDEVICE_REG ->
                running.device.registrationReceived(
                        VoteMessages.registers(message), VoteMessages.name(message), isOwn, senderNodeId);
            case VoteMessages.EXTRA_INFORMATION -> extraInformation(running.count, senderNodeId, message);
            default ->
                running.device.renameReceived(
                        VoteMessages.oldName(message), VoteMessages.newName(message), senderNodeId);
        }
        reportExtraInformation(senderNodeId, extraBefore, extraInformationOf(running.count, senderNodeId));
    }

    private static byte[] extraInformationOf(VoteCount count, int nodeId) {
        Voter voter = count.voter(nodeId);
        return voter == null ? new byte[0] : voter.extraInformation();
    }

    private void reportExtraInformation(int nodeId, byte[] before, byte[] after) {
        if (!Arrays.equals(before, after)) {
            listeners.notifyEach(listener -> listener.extraInformationChanged(nodeId, after.clone()));
        }
    }

    private static void nodeInfo(VoteCount count, int senderNodeId, ByteBuffer message) {
        int nodeId = VoteMessages.nodeId(message);
        long votes = VoteMessages.votes(message);
        LOG.debug(
                "nodeinfo message[{}]: votes: {}, expected: {} flags: {}",
                Integer.toUnsignedString(nodeId),
                votes,
                VoteMessages.expectedVotes(message),
                VoteMessages.flags(message));
        if (nodeId == 0) {
            count.deviceInfo(senderNodeId, votes);
        } else if (nodeId == senderNodeId) {
            count.nodeInfo(nodeId, votes, VoteMessages.expectedVotes(message), VoteMessages.flags(message));
        } else {
            LOG.warn(
                    "Dropped a message in which node {} reported the votes of another node, {}",
                    Integer.toUnsignedString(senderNodeId),
                    Integer.toUnsignedString(nodeId));
        }
    }

    /**
     * Sends the current expected votes if this node's own report was outdated when the ring delivered it. Members
     * without quorum adopt the expected votes of a report with the quorate flag. If the value has risen in between,
     * they would keep the old one, and a minority could remain quorate.
     */
    private void correctOutdatedReport(VoteCount count, ByteBuffer report) {
        Voter own = count.own();
        boolean claimsLostQuorum = (VoteMessages.flags(report) & VoterFlags.QUORATE) != 0 && !count.isQuorate();
        if (claimsLostQuorum && VoteMessages.expectedVotes(report) < own.expectedVotes) {
            send(VoteMessages.reconfigure(VoteMessages.PARAM_EXPECTED_VOTES, own.nodeId, own.expectedVotes));
        }
    }

    private static void extraInformation(VoteCount count, int senderNodeId, ByteBuffer message) {
        Voter voter = count.voter(VoteMessages.nodeId(message));
        if (voter != null && voter.nodeId == senderNodeId && voter.nodeId != count.own().nodeId) {
            voter.setExtraInformation(VoteMessages.extraInformation(message));
        }
    }

    /** Sets and multicasts this node's extra information, opaque data from a client. An empty array removes it. */
    @Override
    public void setExtraInformation(byte[] information) {
        Session running = session;
        if (running != null) {
            Voter own = running.count.own();
            byte[] before = own.extraInformation();
            own.setExtraInformation(information);
            reportExtraInformation(own.nodeId, before, information);
            announce();
            send(VoteMessages.extraInformation(own.nodeId, information));
        }
    }

    private static void reconfigured(VoteCount count, ByteBuffer message, int senderNodeId) {
        long value = VoteMessages.value(message);
        switch (VoteMessages.param(message)) {
            case VoteMessages.PARAM_EXPECTED_VOTES -> count.setExpectedVotes(value);
            case VoteMessages.PARAM_NODE_VOTES -> count.setVotes(VoteMessages.nodeId(message), value);
            case VoteMessages.PARAM_CANCEL_WAIT_FOR_ALL -> {
                LOG.info(
                        "wait_for_all_status reset by user on node {}.",
                        Integer.toUnsignedString(VoteMessages.nodeId(message)));
                count.cancelWaitForAll();
            }
            default ->
                LOG.warn(
                        "Dropped a request to change the unknown votequorum parameter {}, sent by node {}",
                        VoteMessages.param(message),
                        Integer.toUnsignedString(senderNodeId));
        }
    }

    @Override
    public void syncInit(List<Integer> transitional, List<Integer> members, RingId ring) {
        Session running = session;
        if (running == null) {
            return;
        }
        synchronising = true;
        isStateSent = false;
        running.device.ringFormed();
        if (running.count.ringFormed(members, ring)) {
            running.lastManStandingTimer.start(
                    TimeUnit.MILLISECONDS.toNanos(running.count.rules().start().lastManStandingWindowMillis()));
        }
        List<Integer> nodes = List.copyOf(members);
        listeners.notifyEach(listener -> listener.nodesChanged(ring, nodes));
    }

    @Override
    public boolean syncProcess() {
        Session running = session;
        if (running == null) {
            return true;
        }
        if (!isStateSent || (changed && !running.device.isAwaited())) {
            if (!sendState(running)) {
                return false;
            }
            changed = false;
            if (!isStateSent) {
                isStateSent = true;
                running.device.awaitPoll();
            }
        }
        return !running.device.isAwaited();
    }

    /**
     * Sends this node's complete state. If the ring rejects a part, the caller resends everything; the messages are
     * idempotent.
     */
    private static boolean sendState(Session running) {
        return UnsentMessages.sendNow(running.ring, ownInfo(running.count, 0))
                && UnsentMessages.sendNow(running.ring, deviceInfo(running.count))
                && (running.device.name().isEmpty()
                        || UnsentMessages.sendNow(
                                running.ring, VoteMessages.deviceRegistration(true, running.device.name())))
                && sendExtraInformation(running);
    }

    private static boolean sendExtraInformation(Session running) {
        Voter own = running.count.own();
        return !own.has(VoterFlags.EXTRA_INFORMATION)
                || UnsentMessages.sendNow(
                        running.ring, VoteMessages.extraInformation(own.nodeId, own.extraInformation()));
    }

    private static ByteBuffer ownInfo(VoteCount count, int moreFlags) {
        Voter own = count.own();
        return VoteMessages.nodeInfo(own.nodeId, own.votes, own.expectedVotes, count.ownFlags() | moreFlags);
    }

    private static ByteBuffer deviceInfo(VoteCount count) {
        return VoteMessages.nodeInfo(0, count.deviceVotes(), 0, 0);
    }

    @Override
    public void syncActivate() {
        Session running = session;
        if (running != null) {
            running.count.recount();
            synchronising = false;
            publishDecision(running);
        }
    }

    @Override
    public void synchronised() {
        Session running = session;
        if (running != null) {
            if (changed) {
                announce();
            }
            outbox.sendQueued(running.ring);
        }
    }

    @Override
    public void sendQueueAvailable() {
        synchronised();
    }

    /** Applies the quorum settings again if a {@code quorum.*} key has changed, as Corosync does. */
    @Override
    public void configurationChanged(ReloadPlan change) {
        if (change.keys().keySet().stream().anyMatch(key -> key.startsWith(KEYS))) {
            configurationReread(change);
        }
    }

    /**
     * Applies the configured votes on every reload, even if corosync.conf is unchanged, because the votes in use may
     * stem from another node's outdated report.
     */
    @Override
    public void configurationReread(ReloadPlan change) {
        QuorumConfiguration quorum = change.next().quorum();
        Session running = session;
        if (running == null) {
            return;
        }
        VoteCount count = running.count;
        Voter own = count.own();
        long votes = own.votes;
        long expectedVotes = own.expectedVotes;
        keys.reloaded();
        count.rulesChanged(
                count.rules().reloaded(quorum, running.ring.nodeId(), running.device.isRegistered(), LOG::error));
        announce();
        if (own.votes != votes) {
            send(VoteMessages.reconfigure(VoteMessages.PARAM_NODE_VOTES, own.nodeId, own.votes));
        }
        if (own.expectedVotes != expectedVotes) {
            send(VoteMessages.reconfigure(VoteMessages.PARAM_EXPECTED_VOTES, own.nodeId, own.expectedVotes));
        }
    }

    // ---- called by VoteCount and QuorumDeviceState

    @Override
    public void quorumChanged() {
        if (session != null && !synchronising) {
            publishDecision(session);
        }
    }

    private void publishDecision(Session running) {
        VoteCount count = running.count;
        reportVotes(); // the lease must not rest on older votes than the decision
        quorum.decided(
                count.isQuorate(), count.ring(), List.copyOf(count.partition().members()));
        notifyListeners();
    }

    private void notifyListeners() {
        if (session != null && !quorum.isUnsettled()) {
            List<NodeVotes> nodes = nodesAndDevice(session);
            boolean quorate = quorum.isReportedQuorate();
            listeners.notifyEach(listener -> listener.quorumChanged(quorate, nodes));
        }
    }

    /** Runs an action now, or after the renewal that a paused node attempts (protocol rule O-10). */
    void whenSettled(Runnable action) {
        quorum.whenSettled(action);
    }

    /** Returns whether the count has enough votes, and the lease covers its ring now. */
    boolean isQuorate(VoteCount count) {
        return count.isQuorate() && quorum.lease().covers(count.ring());
    }

    private void reportVotes() {
        if (session != null) {
            NodeControl node = session.ring.control();
            node.reportVotes(ReportedVotes.of(session.count, node.configuration()));
        }
    }

    /**
     * Returns the list for {@link VotequorumListener#quorumChanged}: the device, if it is registered, and all nodes.
     */
    static List<NodeVotes> nodesAndDevice(Session running) {
        List<NodeVotes> nodes = new ArrayList<>();
        if (running.device.isRegistered()) {
            nodes.add(new NodeVotes(
                    0,
                    NodeVotes.State.MEMBER,
                    running.count.deviceVotes(),
                    0,
                    VoterFlags.device(running.count.own().flags)));
        }
        nodes.addAll(running.count.snapshot());
        return nodes;
    }

    @Override
    public void expectedVotesChanged(long expectedVotes) {
        LOG.debug("Sending expected votes callback");
        listeners.notifyEach(listener -> listener.expectedVotesChanged(expectedVotes));
    }

    @Override
    public void stateChanged() {
        if (session != null) {
            keys.update(session.count);
        }
        if (!synchronising) {
            reportVotes();
        }
    }

    @Override
    public void trackingBarrierRaised(long expectedVotes) {
        if (session != null && session.tracking != null) {
            session.tracking.store(expectedVotes);
        }
    }

    @Override
    public void send(ByteBuffer message) {
        if (session != null) {
            outbox.send(session.ring, message);
        }
    }

    /** Sends the state of this node and its device, either now or during the current synchronisation. */
    @Override
    public void announce() {
        Session running = session;
        if (running == null) {
            return;
        }
        changed = !(running.ring.isSynchronised()
                && UnsentMessages.sendNow(running.ring, ownInfo(running.count, 0))
                && UnsentMessages.sendNow(running.ring, deviceInfo(running.count)));
    }
}
