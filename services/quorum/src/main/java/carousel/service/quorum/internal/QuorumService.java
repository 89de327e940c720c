package carousel.service.quorum.internal;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.QuorumConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.log.Priority;
import carousel.api.internal.service.AbstractClusterService;
import carousel.api.internal.service.GroupService;
import carousel.api.internal.service.NodeFailureListener;
import carousel.api.internal.totem.MessageGroup;
import carousel.api.loop.EventLoop;
import carousel.api.quorum.MembershipChange;
import carousel.api.quorum.QuorumListener;
import carousel.api.quorum.QuorumState;
import carousel.api.service.NodeControl;
import carousel.api.service.ServiceContext;
import carousel.api.totem.Lease;
import carousel.api.totem.LeaseListener;
import carousel.api.totem.RingId;
import carousel.common.listeners.OrderedListeners;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Service 3: notifies applications of membership and quorum changes. The quorum provider makes the decision; without a
 * provider every partition is quorate (services reference 3). The only messages sent are those of {@link Ykd}.
 * In a ring that uses a lease, the node is quorate only while its lease covers the provider's decision. While a
 * node that was paused tries to renew its lease, notifications and the responses to clients wait (protocol rule O-10).
 */
final class QuorumService extends AbstractClusterService implements NodeFailureListener, GroupService, LeaseListener {
    private static final Logger LOG = SubsystemLog.of("QUORUM");
    private static final Logger ROUTINE_LOG = SubsystemLog.ofRoutine("QUORUM");
    private static final int SERVICE_ID = 3;

    /** Also guards changes of {@link #state} and {@link #membership}, so that a new listener misses no change. */
    private final OrderedListeners<QuorumListener> listeners;

    private final LeaseTracker lease = new LeaseTracker(this::applyLease);

    /** The provider's decision, regardless of the lease. */
    private volatile QuorumState decision = QuorumState.UNDECIDED;

    /** The state that the listeners were last notified of. */
    private QuorumState state = QuorumState.UNDECIDED;

    /** Whether the listeners' state is quorate, and the lease has ended but may still be renewed in time. */
    private boolean isUnsettled;

    /** The responses that wait while {@link #isUnsettled}. */
    private final List<Runnable> waiting = new ArrayList<>();

    private final Executor threads;
    private volatile @Nullable EventLoop loop;
    private Runnable whenLeaseDecides = () -> {};
    private MembershipChange membership = new MembershipChange(RingId.NONE, List.of(), List.of(), List.of());
    private boolean provided = true;
    private @Nullable NodeControl node;
    private @Nullable Sender group;
    /** Null unless the provider is {@code corosync_ykd}. */
    private @Nullable Ykd ykd;

    QuorumService(Executor threads) {
        super(SERVICE_ID, "quorum", "corosync cluster quorum service v0.1");
        this.threads = threads;
        listeners = new OrderedListeners<>(threads, LOG);
    }

    // ---- from any thread

    /** Returns the provider's decision, checked against the lease and the clock now. */
    QuorumState state() {
        QuorumState counted = decision;
        return counted.quorate() && !lease.covers(counted.ring())
                ? new QuorumState(counted.provided(), false, counted.ring(), counted.members())
                : counted;
    }

    /** Returns the state after a renewal that is in progress has succeeded or failed. */
    CompletableFuture<QuorumState> settledState() {
        QuorumState present = state();
        if (present.quorate() || !decision.quorate()) {
            return CompletableFuture.completedFuture(present);
        }
        CompletableFuture<QuorumState> result = new CompletableFuture<>();
        onLoopWhenSettled(() -> threads.execute(() -> result.complete(state())));
        return result;
    }

    private void onLoopWhenSettled(Runnable action) {
        EventLoop nodeLoop = loop;
        if (nodeLoop == null || !nodeLoop.tryExecute(() -> whenSettled(action))) {
            action.run();
        }
    }

    LeaseTracker lease() {
        return lease;
    }

    void addListener(QuorumListener listener) {
        synchronized (listeners) {
            listeners.expect(listener);
            if (!state.quorate() || lease.covers(state.ring())) {
                begin(listener);
                return;
            }
        }
        onLoopWhenSettled(() -> begin(listener));
    }

    private void begin(QuorumListener listener) {
        synchronized (listeners) {
            QuorumState present = state;
            MembershipChange ring = new MembershipChange(membership.ring(), membership.members(), List.of(), List.of());
            listeners.begin(listener, added -> {
                if (!ring.ring().equals(RingId.NONE)) {
                    added.membershipChanged(ring);
                }
                added.quorumChanged(present);
            });
        }
    }

    void removeListener(QuorumListener listener) {
        listeners.remove(listener);
    }

    // ---- on the event loop

    /** Sets what runs after the lease alone has made this node lose or regain quorum. */
    void whenLeaseDecides(Runnable action) {
        whenLeaseDecides = action;
    }

    /** Runs an action now, or after a renewal that is in progress has succeeded or failed. */
    void whenSettled(Runnable action) {
        applyLease();
        if (isUnsettled) {
            waiting.add(action);
        } else {
            action.run();
        }
    }

    /** Returns whether notifications wait for a renewal. The action of {@link #whenLeaseDecides} runs afterwards. */
    boolean isUnsettled() {
        return isUnsettled;
    }

    /** Returns whether the last notification was "quorate". */
    boolean isReportedQuorate() {
        return state.quorate();
    }

    /** Reports the provider's quorum decision for a ring to the listeners, and to the ring's failure detection. */
    void decided(boolean quorate, RingId ring, List<Integer> members) {
        decision = new QuorumState(provided, quorate, ring, members);
        QuorumState next = state();
        if (awaitsRenewal(next)) {
            isUnsettled = true;
        } else {
            logAndPublish(next);
            settle();
        }
        if (node != null) {
            node.reportQuorum(quorate);
        }
    }

    @Override
    public void leaseChanged(Lease next) {
        lease.update(next);
    }

    private void applyLease() {
        QuorumState next = state();
        if (awaitsRenewal(next)) {
            isUnsettled = true;
            return;
        }
        // A renewal in time is reported too, because a query may have seen the gap.
        if (next.quorate() == state.quorate() && !isUnsettled) {
            return;
        }
        if (!next.quorate()) {
            ROUTINE_LOG.warn(
                    "The quorum lease has ended: this node has no current promises from a majority of the votes.");
        } else if (isUnsettled) {
            LOG.info("The quorum lease ended during a pause of this node, and has been renewed in time.");
        }
        logAndPublish(next);
        isUnsettled = false;
        whenLeaseDecides.run();
        settle();
    }

    private boolean awaitsRenewal(QuorumState next) {
        return state.quorate() && !next.quorate() && decision.quorate() && lease.isRenewing(state.ring());
    }

    private void settle() {
        isUnsettled = false;
        if (!waiting.isEmpty()) {
            List<Runnable> actions = List.copyOf(waiting);
            waiting.clear();
            actions.forEach(Runnable::run);
        }
    }

    private void logAndPublish(QuorumState next) {
        boolean wasQuorate = state.quorate();
        publish(next);
        if (next.quorate() && !wasQuorate) {
            LOG.info(Priority.NOTICE, "This node is within the primary component and will provide service.");
        } else if (!next.quorate() && wasQuorate) {
            LOG.info(
                    Priority.NOTICE,
                    "This node is within the non-primary component and will NOT provide any services.");
        }
        LOG.info(
                Priority.NOTICE,
                "Members[{}]: {}",
                next.members().size(),
                next.members().stream().map(Integer::toUnsignedString).collect(Collectors.joining(" ")));
    }

    private void publish(QuorumState next) {
        synchronized (listeners) {
            state = next;
            listeners.notifyEach(listener -> listener.quorumChanged(next));
        }
    }

    @Override
    public MessageGroup group() {
        return MessageGroup.YKD;
    }

    @Override
    public void openGroup(Sender sender) {
        group = sender;
    }

    @Override
    public void deliverToGroup(int senderNodeId, ByteBuffer message) {
        if (ykd != null) {
            ykd.received(senderNodeId, message);
        }
    }

    @Override
    public void attach(ServiceContext context) {
        node = context.control();
        loop = context.loop();
        QuorumConfiguration.Provider provider =
                context.control().configuration().quorum().provider();
        provided = provider != QuorumConfiguration.Provider.NONE;
        Sender sender = group;
        ykd = provider == QuorumConfiguration.Provider.YKD && sender != null ? new Ykd(sender, this::decided) : null;
        reportVotes(context.control().configuration());
        lease.attach(context.loop(), context.control().lease());
        if (provided) {
            LOG.info(
                    Priority.NOTICE,
                    "Using quorum provider {}",
                    provider == QuorumConfiguration.Provider.YKD ? "corosync_ykd" : "corosync_votequorum");
        }
    }

    @Override
    public void configurationChanged(ReloadPlan change) {
        reportVotes(change.next());
    }

    /** Reports the votes to the ring, unless votequorum does. */
    private void reportVotes(ClusterConfiguration configuration) {
        if (node != null && (!provided || ykd != null)) {
            node.reportVotes(ReportedVotes.withoutCount(configuration));
        }
    }

    /** A node that was killed stops without detaching its services, and must not remain quorate. */
    @Override
    public void nodeFailed() {
        decision = QuorumState.UNDECIDED;
        lease.detach();
        synchronized (listeners) {
            if (!state.equals(QuorumState.UNDECIDED)) {
                publish(QuorumState.UNDECIDED);
            }
        }
        settle();
    }

    @Override
    public void detach() {
        decision = QuorumState.UNDECIDED;
        lease.detach();
        node = null;
        ykd = null;
        group = null;
        synchronized (listeners) {
            membership = new MembershipChange(RingId.NONE, List.of(), List.of(), List.of());
            if (!state.equals(QuorumState.UNDECIDED)) {
                publish(QuorumState.UNDECIDED);
            }
        }
        settle();
    }

    @Override
    public void deliver(int function, int senderNodeId, ByteBuffer message) {
        LOG.warn("Dropped a message of unknown type {} from node {}", function, Integer.toUnsignedString(senderNodeId));
    }

    @Override
    public void syncInit(List<Integer> transitional, List<Integer> members, RingId ring) {
        synchronized (listeners) {
            List<Integer> before = membership.members();
            List<Integer> stayed = transitional.stream()
                    .filter(before::contains)
                    .filter(members::contains)
                    .toList();
            MembershipChange change =
                    new MembershipChange(ring, List.copyOf(members), without(members, stayed), without(before, stayed));
            membership = change;
            listeners.notifyEach(listener -> listener.membershipChanged(change));
        }
        if (ykd != null) {
            ykd.ringFormed(members, ring);
        }
    }

    private static List<Integer> without(List<Integer> nodes, List<Integer> others) {
        return nodes.stream().filter(node -> !others.contains(node)).toList();
    }

    @Override
    public boolean syncProcess() {
        return ykd == null || ykd.send();
    }

    @Override
    public void syncActivate() {
        if (!provided) {
            decision = new QuorumState(false, true, membership.ring(), membership.members());
            publish(decision);
        }
    }

    @Override
    public void synchronised() {
        syncProcess();
    }

    @Override
    public void sendQueueAvailable() {
        syncProcess();
    }
}
