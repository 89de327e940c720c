package carousel.totem.internal;

import carousel.api.internal.ForeignSenders;
import carousel.api.internal.RingProgress;
import carousel.api.internal.totem.FailoverSettings;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.internal.totem.RingStore;
import carousel.api.internal.totem.Totem;
import carousel.api.internal.totem.TotemListener;
import carousel.api.internal.totem.TotemNetwork;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.Lease;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.api.totem.RingStatus;
import carousel.api.totem.TotemSettings;
import carousel.api.totem.Votes;
import carousel.totem.internal.membership.GatherReason;
import carousel.totem.internal.message.SendQueues;
import carousel.totem.internal.token.TokenPassing;
import carousel.totem.internal.token.TokenTimes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;

/**
 * Implements {@link Totem}: the operations that the owner of a ring member uses to start, send, query and leave. {@link
 * DatagramIntake} handles incoming datagrams, and {@link RingStates} implements the state transitions.
 */
public final class RingMember implements Totem, RingProgress, ForeignSenders {
    /**
     * The longest wait before the leave message. A ring that takes longer to deliver or to form is waiting for a timeout,
     * which can exceed the time that the launchers allow for a stop.
     */
    private static final long MAX_LEAVE_MILLIS = 2000;

    private final RingContext context;
    private final SendQueues sendQueues;
    private final RingStates states;
    private final TokenPassing tokenPassing;
    private final PauseDetection pauseDetection;
    private final DatagramIntake intake;
    private final LoopTimer leaveTimer;

    /** The ring that was installed at the time of the previous token visit. */
    private RingId visitedRing = RingId.NONE;

    /**
     * The last ring that all members are known to have installed, because its token has completed a rotation since this
     * node installed it.
     */
    private RingId confirmedRing = RingId.NONE;

    /**
     * The ring in which {@link #gather} was called. The gather is deferred until that ring is {@link #confirmedRing}.
     */
    private RingId gatherRequestedIn = RingId.NONE;

    /** Runs when this member has left. */
    private Runnable whenLeft = () -> {};

    /** Whether this member sends its queued messages before it leaves. */
    private boolean isDraining;

    RingMember(
            TotemSettings settings,
            EventLoop loop,
            TotemNetwork network,
            RingStore store,
            TotemListener listener,
            SequenceStart start) {
        context = new RingContext(settings, loop, network, store, listener, start);
        sendQueues = new SendQueues(context);
        states = new RingStates(context, sendQueues, this::visitEnded);
        tokenPassing = states.tokenPassing();
        pauseDetection = new PauseDetection(context);
        intake = new DatagramIntake(context, states, pauseDetection);
        leaveTimer = context.newTimer(this::finishLeaving);
        network.connectivity().setHeartbeatUser(states.leaseKeeper());
    }

    @Override
    public void start() {
        context.running = true;
        long stored;
        try {
            stored = context.store.load();
        } catch (IOException notLoaded) {
            context.fail(notLoaded);
            return;
        }
        RingId first = new RingId(context.nodeId, stored + 1); // Start above the last stored ring (protocol rule A-2).
        context.ringId = first;
        context.installedRingId = first;
        context.ringSequenceMax = first.sequence();
        SettingsReport.write(RingContext.LOG, context.settings);
        states.leaseKeeper().started();
        pauseDetection.start();
        states.gather(GatherReason.START);
    }

    @Override
    public void received(ByteBuffer datagram) {
        intake.received(DatagramIntake.ANY_SENDER, datagram);
    }

    @Override
    public void received(int senderNodeId, ByteBuffer datagram) {
        intake.received(senderNodeId, datagram);
    }

    @Override
    public boolean multicast(MessageGroup group, ByteBuffer header, ByteBuffer payload) {
        return multicastAs(0, group, header, payload);
    }

    @Override
    public boolean multicastAs(int senderNodeId, MessageGroup group, ByteBuffer header, ByteBuffer payload) {
        long length = (long) header.remaining() + payload.remaining();
        if (length > MAX_MESSAGE_BYTES) {
            throw new IllegalArgumentException(
                    "The message has " + length + " bytes, but the maximum is " + MAX_MESSAGE_BYTES);
        }
        if (!context.running || !sendQueues.add(senderNodeId, group, header, payload)) {
            return false;
        }
        tokenPassing.requestToken();
        return true;
    }

    @Override
    public void retainForeignSenders(Set<Integer> nodeIds) {
        sendQueues.retainForeignSenders(nodeIds);
    }

    @Override
    public void wantTokenSteps(boolean wanted) {
        context.wantsTokenSteps = wanted;
        if (wanted && context.running) {
            tokenPassing.requestToken();
        }
    }

    @Override
    public void synchronised() {
        context.waitingForTransition = false;
        context.transitionalStreams = false;
        sendQueues.resume();
        if (context.running && sendQueues.isTokenWanted()) {
            tokenPassing.requestToken();
        }
    }

    @Override
    public RingStatus status() {
        Statistics statistics = context.statistics;
        return new RingStatus(
                states.current(),
                context.members.isEmpty() ? RingId.NONE : context.installedRingId,
                context.members.toList(),
                Integer.toUnsignedLong(context.highDelivered),
                statistics.total(RingCounter.MCAST_TX),
                statistics.messagesDelivered,
                statistics.total(RingCounter.MCAST_RETX),
                statistics.tokensReceived,
                statistics.tokenLosses(),
                context.dropLog.total());
    }

    @Override
    public Map<RingCounter, Long> statistics() {
        Statistics statistics = context.statistics;
        TokenTimes times = statistics.tokenTimes;
        Map<RingCounter, Long> values = statistics.sinceCleared();
        values.put(RingCounter.TIME_SINCE_TOKEN_LAST_RECEIVED, times.silentMillis(context.loop.nanoTime()));
        values.put(RingCounter.MTT_RX_TOKEN, times.meanIntervalMillis());
        values.put(RingCounter.AVG_TOKEN_WORKLOAD, times.meanVisitMillis());
        values.put(RingCounter.AVG_BACKLOG_CALC, times.meanBacklog());
        values.put(RingCounter.CONTINUOUS_GATHER, (long) statistics.continuousGather);
        values.put(
                RingCounter.FIREWALL_ENABLED_OR_NIC_FAILURE,
                statistics.continuousGather > Statistics.MAX_QUIET_ROUNDS ? 1L : 0L);
        values.put(RingCounter.MSG_QUEUE_AVAIL, (long) sendQueues.inUse().freeSlots());
        values.put(RingCounter.MSG_RESERVED, (long) sendQueues.inUse().size());
        return values;
    }

    @Override
    public void clearStatistics() {
        context.statistics.clear();
    }

    @Override
    public void gather() {
        if (!context.running || !states.is(RingState.OPERATIONAL)) {
            return;
        }
        if (confirmedRing.equals(context.installedRingId)) {
            states.gather(GatherReason.REQUESTED);
        } else {
            // Defer forming a new ring. Some members may not have installed the current ring yet, and a join message
            // would abort their recovery. They would see this node leave and rejoin, and would discard its partly
            // received messages.
            gatherRequestedIn = context.installedRingId;
            tokenPassing.requestToken();
        }
    }

    @Override
    public void memberGone(int nodeId) {
        if (context.running && nodeId == context.nodeId) {
            states.failover().leaveAndStayOut();
        } else if (context.running) {
            states.gathering().memberGone(nodeId);
        }
    }

    @Override
    public void update(TotemSettings settings) {
        SettingsCheck.checkChange(context.settings, settings);
        context.settings = settings;
        pauseDetection.settingsChanged();
        states.leaseKeeper().settingsChanged();
        SettingsReport.write(RingContext.LOG, settings);
    }

    @Override
    public void setFailover(FailoverSettings settings) {
        context.configuredNodes.clear();
        settings.votes().keySet().forEach(context.configuredNodes::add);
        context.votes.setDefault(settings);
        states.failover().configure(settings);
        states.leaseKeeper().settingsChanged();
    }

    @Override
    public void setVotes(Votes votes) {
        context.votes.report(votes);
        states.leaseKeeper().settingsChanged();
        states.failover().scheduleCheck();
    }

    @Override
    public Lease lease() {
        return states.leaseKeeper().lease();
    }

    @Override
    public void setTokenParking(boolean enabled) {
        context.isParkingEnabled = enabled;
    }

    @Override
    public void connectivityChanged() {
        states.leaseKeeper().peersChanged();
        states.failover().scheduleCheck();
    }

    @Override
    public void afterHeartbeat() {
        pauseDetection.afterHeartbeat();
    }

    @Override
    public void setQuorate(boolean quorate) {
        states.failover().setQuorate(quorate);
    }

    @Override
    public FailoverStatus failoverStatus() {
        return states.failover().status();
    }

    @Override
    public long sinceProgressNanos() {
        return states.failover().sinceProgressNanos();
    }

    @Override
    public boolean releaseQuarantine(int nodeId) {
        return states.failover().release(nodeId);
    }

    @Override
    public void leave(Runnable done) {
        whenLeft = done;
        context.isLeaving = true;
        boolean isDone = sendQueues.isEmpty() && !tokenPassing.isOwnDeliveryPending();
        isDraining = !isDone && states.is(RingState.OPERATIONAL);
        if (!context.running || (!isDraining && wouldMembersAcceptLeave())) {
            finishLeaving();
            return;
        }
        context.start(leaveTimer, Math.min(context.settings.tokenMillis(), MAX_LEAVE_MILLIS));
        tokenPassing.requestToken();
    }

    /**
     * Returns whether no other node is forming a ring with this one. A node that has committed such a ring would ignore
     * the leave message as outdated, and would wait as after a crash (protocol rule X-1).
     */
    private boolean wouldMembersAcceptLeave() {
        return states.gathering().expectedMembers().size() <= 1
                || (states.is(RingState.OPERATIONAL) && confirmedRing.equals(context.installedRingId));
    }

    private void finishLeaving() {
        context.isLeaving = false;
        if (context.running) {
            states.gathering().sendLeave();
            states.leaseKeeper().stopped();
        }
        close();
        whenLeft.run();
    }

    @Override
    public void close() {
        context.stop();
    }

    RingContext context() {
        return context;
    }

    /**
     * Runs after each token visit (protocol rule T-16). Calls {@code tokenSent} on the listener, reports free space
     * in the send queue, starts a deferred gather, and completes a pending leave.
     */
    private void visitEnded() {
        if (context.running && context.wantsTokenSteps && states.is(RingState.OPERATIONAL)) {
            context.listener.tokenSent();
        }
        if (context.running && sendQueues.takeRetry()) {
            context.listener.sendQueueAvailable();
        }
        if (context.running && states.is(RingState.OPERATIONAL)) {
            states.leaseKeeper().visited();
            confirmedRing = visitedRing;
            visitedRing = context.installedRingId;
            if (confirmedRing.equals(visitedRing) && gatherRequestedIn.equals(visitedRing) && !context.isLeaving) {
                states.gather(GatherReason.REQUESTED);
            }
        }
        if (context.isLeaving && (!isDraining || sendQueues.isEmpty()) && wouldMembersAcceptLeave()) {
            finishLeaving();
        }
    }
}
