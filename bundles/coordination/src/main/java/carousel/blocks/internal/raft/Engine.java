package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.RaftPeers.Peer;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.Machine;
import carousel.blocks.internal.replication.ReplicaHost;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.ReplicaStatus;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import carousel.blocks.internal.replication.Restriction;
import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.storage.ReplicaStore;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member of a replicated group: it passes the group's events and the application's operations to the parts of the
 * protocol. It owns no thread and reads time only from its {@link Environment}. Its methods run on the protocol thread
 * unless they say otherwise.
 *
 * <p>An event only changes state. {@link #flush} follows each batch of events, and does the sending, storing and
 * applying for all of them at once. Anything rarer than a command, such as a report or a tick, also requests a
 * <i>review</i>, which derives the member's role and availability again from its whole state.
 */
final class Engine implements Consensus.Listener, RaftInbox.Listener {
    static final int TICKS_PER_SECOND = 5;
    static final int TICK_MILLIS = 1000 / TICKS_PER_SECOND;

    private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

    /** How long a new member may take to send its report before it is reported as silent. */
    private static final int REPORT_TICKS = 5 * TICKS_PER_SECOND;

    /**
     * How long a write may hang before the member leaves its group. This outlasts the switch of a storage path, and
     * equals the default timeout of an operation.
     */
    private static final int HUNG_DISK_SECONDS = 30;

    private static final ReplicaDiagnosis HUNG_DISK = new ReplicaDiagnosis(
            State.FAILED,
            "A write to the data directory has not completed for " + HUNG_DISK_SECONDS + " s, so this member has left"
                    + " its group. Check the disk. The member rejoins when the write completes.");

    private final ReplicaSettings settings;
    private final Consensus consensus;
    private final Roles roles;
    private final CommandSender commands;
    private final ReadBarriers barriers;
    private final RaftInbox inbox;
    private final Activation activation;
    private final ConfigurationRequests configurationRequests;
    private final Recovery recovery;
    private final ReplicaStatusPublisher publisher;
    private final PendingOperations operations = new PendingOperations();
    private final Runnable onClosed;

    private ReplicaDiagnosis diagnosis = ReplicaDiagnosis.STARTING;

    // The member stays out of the process group while any of these is set.
    private @Nullable ReplicaDiagnosis withdrawal;
    private @Nullable ReplicaDiagnosis fullDisk;
    private boolean isDiskHung;

    private Restriction restriction = Restriction.NONE;
    private volatile boolean hasStopped;
    private volatile boolean isInOtherCluster;
    private boolean hasClosedStore;
    private boolean hasJoined;

    /** Whether an embedded node sets the initial voters. It compares them with the stored voters itself. */
    private boolean hasHost;

    private boolean wasOverloaded;
    private boolean isTickScheduled;
    private int ticksSinceMembershipChange;
    private int ticksSinceReport;
    private long ticks;

    /** @param onClosed runs when the member has stopped and has closed its store */
    Engine(ReplicaSettings settings, Machine machine, Environment environment, ReplicaHost host, Runnable onClosed) {
        this.settings = settings;
        this.onClosed = onClosed;
        consensus = new Consensus(settings, machine, environment, host, this);
        roles = new Roles(consensus, this::leaseRenewed);
        commands = new CommandSender(consensus);
        barriers = new ReadBarriers(consensus);
        inbox = new RaftInbox(consensus, roles, barriers, this);
        activation = new Activation(consensus, roles, commands, barriers);
        configurationRequests = new ConfigurationRequests(consensus);
        recovery = new Recovery(consensus, roles, operations);
        publisher = new ReplicaStatusPublisher(consensus);
    }

    void start() {
        ReplicaStore store = settings.store();
        if (store != null) {
            store.setSpaceListener(problem -> consensus
                    .host()
                    .post(() -> changeAbsence(
                            () -> fullDisk = problem == null ? null : new ReplicaDiagnosis(State.FAILED, problem))));
        }
        consensus.disk().load(consensus.applier(), loaded -> {
            consensus.start(loaded);
            if (!hasHost) {
                publisher.compareVoters();
            }
            consensus.requestReview();
        });
    }

    // ---- From any thread

    ReplicaStatus status(int pendingOperations) {
        return publisher.status(pendingOperations);
    }

    @Nullable
    ClusterId clusterId() {
        return publisher.clusterId();
    }

    boolean isReady() {
        return publisher.state() == State.AVAILABLE && consensus.applier().isAvailable();
    }

    @Override
    public boolean hasStopped() {
        return hasStopped;
    }

    boolean isInOtherCluster() {
        return isInOtherCluster;
    }

    boolean isUpgraded() {
        return publisher.isUpgraded();
    }

    long smallestHeapBytes() {
        return publisher.smallestHeapBytes();
    }

    Applier applier() {
        return consensus.applier();
    }

    void endAvailability() {
        activation.endPeriod();
    }

    // ---- Operations of the application

    /**
     * An operation waits while the member is joining, which usually ends soon. In any other state it fails at once.
     */
    private boolean accept(PendingOperation<?> operation) {
        if (diagnosis.rejectsOperations()) {
            operation.giveUp(diagnosis.state(), diagnosis.reason());
            return false;
        }
        operations.addTimed(operation);
        return true;
    }

    /** @param incarnation the session that the application knew of when it submitted the command, or 0 */
    void submit(byte[] command, long incarnation, PendingOperation<byte[]> operation) {
        if (accept(operation)) {
            ReplicaMember self = activation.self();
            commands.add(new CommandSender.Pending(
                    command, incarnation == 0 && self != null ? self.incarnation() : incarnation, operation));
        }
    }

    void readBarrier(PendingOperation<Void> operation) {
        if (accept(operation)) {
            barriers.add(operation::isDone, () -> consensus.applier().complete(operation));
        }
    }

    void changeConfiguration(PendingOperation<Void> operation, Consumer<ConfigurationRequests> request) {
        if (accept(operation)) {
            barriers.add(operation::isDone, () -> request.accept(configurationRequests));
        }
    }

    void awaitReady(PendingOperation<Void> operation) {
        operations.awaitAvailability(operation);
        if (hasStopped) {
            operations.failAll(diagnosis);
        }
        consensus.requestReview();
    }

    void recover(Recovery.Goal goal, PendingOperation<Void> operation) {
        recovery.start(goal, operation, diagnosis);
    }

    void setInitialVoters(Voters voters) {
        consensus.setInitialVoters(voters);
        hasHost = true;
    }

    void restrict(Restriction next) {
        restriction = next;
        if (next.mustYield()) {
            activation.deactivate(); // A later task of the same batch must not find the member available.
        }
        consensus.requestReview();
    }

    void enableAutoContinue() {
        recovery.enableAutoContinue();
    }

    /** @param reason null to join the process group again */
    void setWithdrawn(@Nullable String reason) {
        changeAbsence(() -> withdrawal = reason == null ? null : new ReplicaDiagnosis(State.NO_MAJORITY, reason));
    }

    /** Returns why the member stays out of the process group, or null. A full disk also leaves its write pending. */
    private @Nullable ReplicaDiagnosis absence() {
        if (fullDisk != null) {
            return fullDisk;
        }
        return isDiskHung ? HUNG_DISK : withdrawal;
    }

    /**
     * Leaves or joins the process group. Outside it, the member counts toward no majority and its locks pass on, as if it
     * had stopped. It keeps its log and its state, so it only has to catch up when it returns (Z-21).
     */
    private void changeAbsence(Runnable change) {
        boolean wasAbsent = absence() != null;
        change.run();
        boolean isAbsent = absence() != null;
        if (isAbsent && !wasAbsent) {
            leaveGroup();
            membershipChanged(consensus.address(), List.of(), List.of());
        } else if (wasAbsent && !isAbsent) {
            hasJoined = false;
            consensus.host().join();
        }
        consensus.requestReview();
    }

    /** The application's handles become invalid first, because the others end this session without waiting (Z-18). */
    private void leaveGroup() {
        activation.deactivate();
        roles.heartbeats.sayFarewell();
        consensus.host().leave();
    }

    // ---- Events of the process group

    void membershipChanged(GroupMember address, List<GroupMember> members, List<GroupChange.Changed> left) {
        boolean isMember = members.contains(address);
        consensus.membershipChanged(address, members, left);
        hasJoined = true;
        groupChanged();
        // Review now: a later event of the same batch could hide that the majority was lost.
        if (activation.self() != null && (!isMember || !consensus.hasMajority())) {
            activation.deactivate();
        }
        if (!isMember) {
            commands.giveUpSent(Kind.OUTCOME_UNKNOWN, "This member has left its group.");
            consensus.becomeNewProcess();
            roles.review(true);
        }
    }

    void ringChanged(long sequence, List<Integer> nodes) {
        consensus.ringChanged(sequence, nodes);
        groupChanged();
    }

    /** Restarts everything that waits for a message, because the ring can lose messages when it changes. */
    private void groupChanged() {
        ticksSinceMembershipChange = 0;
        roles.candidacy.setGroupSettled(false);
        consensus.outbox().reset();
        roles.membershipChanged();
        barriers.restart();
        consensus.requestReview();
    }

    @Override
    public void sendFailed() {
        consensus.outbox().reset();
        resendAll();
    }

    @Override
    public void resendAll() {
        roles.membershipChanged();
        barriers.restart();
        commands.resend();
        messageDropped();
    }

    /** Handles a received message that was dropped because too many were queued. */
    void messageDropped() {
        roles.resynchronize();
        consensus.requestReview();
    }

    RaftInbox inbox() {
        return inbox;
    }

    @Override
    public void reported() {
        ticksSinceReport = 0;
        if (consensus.identity() != 0) {
            reviewClusterId(); // The sender's next messages must already find this member with its cluster id, or be
            // ignored.
        }
    }

    @Override
    public void memberExcluded() {
        consensus.outbox().membershipChanged();
        groupChanged();
    }

    private void leaseRenewed() {
        activation.leaseRenewed();
    }

    // ---- Events of the log

    @Override
    public void termChanged() {
        roles.termChanged();
        barriers.restart();
        commands.resend();
        configurationRequests.resend();
    }

    @Override
    public @Nullable PendingOperation<byte[]> ownCommandCommitted(long number) {
        consensus.host().ownCommandCommitted();
        return commands.committed(number);
    }

    @Override
    public void sessionsChanged() {
        activation.sessionsChanged();
        commands.sessionsChanged();
    }

    @Override
    public void diverged(String evidence) {
        stop(
                State.FAILED,
                "This member has stopped, because its committed changes contradict the leader's: " + evidence + ". A"
                        + " data directory was probably replaced by an older copy, so acknowledged changes may exist"
                        + " only on this member. To continue with the leader's state, move this member's data directory"
                        + " away and restart it.",
                null);
    }

    // ---- Progress

    /** Sends, stores and applies whatever the preceding calls have made possible. */
    void flush() {
        // One step can enable another: a sync without a disk completes at once, and a commit opens the window.
        do {
            if (consensus.isOverloaded() != wasOverloaded) {
                wasOverloaded = !wasOverloaded;
                publisher.overloadChanged(wasOverloaded);
                consensus.requestReview();
            }
            while (!hasStopped && (consensus.outbox().hasLoopback() || consensus.isReviewRequested())) {
                if (consensus.outbox().hasLoopback()) {
                    inbox.handle(consensus.address(), consensus.outbox().takeLoopback());
                } else {
                    review();
                }
            }
            if (hasStopped) {
                return;
            }
            CommittedState.Session session = consensus.session();
            // A command that is committed during a transfer would be skipped, and its result would be lost.
            if (activation.self() != null && session != null && roles.hasLeader() && !roles.isReceivingSnapshot()) {
                commands.flush(session, roles.isLeader());
            }
            roles.flush();
            barriers.flush(roles);
        } while (consensus.commitAcknowledged()
                || consensus.isReviewRequested()
                || consensus.outbox().hasLoopback());
        consensus.outbox().flush();
        consensus.disk().compactIfDue(consensus.committed(), consensus.applier());
        publisher.updateCounters();
        consensus.applier().flush(consensus.commitIndex());
        scheduleTick();
    }

    /**
     * Derives the route, the cluster id, the role and the availability, in that order, because each depends on the ones
     * before it. The result depends only on the current state, so a missed or reordered event cannot leave a member in
     * a wrong role.
     */
    private void review() {
        consensus.clearReviewRequest();
        boolean isMember = !consensus.peers().addresses().isEmpty();
        if (consensus.route().choose() && isMember) {
            roles.routeChanged();
            resendAll();
        }
        if (consensus.identity() != 0 && isMember) {
            reviewClusterId();
        }
        String foreign = ReplicaDiagnosis.describeOtherClusters(consensus);
        if (foreign != null && consensus.peers().areOutnumbered()) {
            isInOtherCluster = true;
            stop(State.REJECTED, foreign, null);
        }
        if (hasStopped) {
            return;
        }
        boolean mustYield = roles.clusterIds.mustYield() || restriction.mustYield();
        if (consensus.identity() != 0) {
            roles.review(mustYield || !isMember);
        }
        if (isMember) {
            roles.report();
        }
        roles.heartbeats.review(roles);
        barriers.review(roles);
        activation.review(mustYield || (restriction.delay() != null && activation.self() == null));
        String conflict = restriction.conflict() != null ? restriction.conflict() : roles.clusterIds.describeConflict();
        String ignored = foreign != null ? foreign : describeSilentMembers();
        recovery.observe();
        setDiagnosis(diagnose(mustYield ? conflict : null), conflict != null ? conflict : ignored);
        configurationRequests.review();
        recovery.review(diagnosis);
    }

    /**
     * Stops this member if the leader's history contradicts its own (Z-20), or adopts a leader's cluster id.
     */
    private void reviewClusterId() {
        Peer contradicting = roles.clusterIds.compareHistories();
        if (contradicting != null && !roles.isLeader()) {
            diverged("node " + contradicting.node() + " has another history of terms");
            return;
        }
        Peer leader = roles.clusterIds.leaderToJoin();
        if (leader != null) {
            VoterConfiguration configuration = leader.report().configuration();
            if (!consensus.hasState() && configuration.conflictsWith(consensus.initialVoters())) {
                stop(
                        State.REJECTED,
                        "This member is configured with " + consensus.initialVoters() + ", but the group has "
                                + configuration.voters() + ". Configure all members alike."
                                + (configuration.voters().nodes().isEmpty() ? " " + ReplicaDiagnosis.FIXED_SIZE : ""),
                        null);
                return;
            }
            if (roles.clusterIds.mayDiscardStateFor(leader)) {
                join(leader.clusterId(), leader.term(), leader.report().commitIndex());
            }
        } else if (roles.shouldStartOver()) {
            join(ClusterId.NONE, 0, 0);
        }
    }

    private void join(ClusterId clusterId, long term, long commitIndex) {
        activation.deactivate();
        commands.giveUpSent(Kind.OUTCOME_UNKNOWN, "The group has continued from another member's state.");
        roles.join(clusterId, term, commitIndex);
    }

    private ReplicaDiagnosis diagnose(@Nullable String conflict) {
        if (activation.self() != null) {
            return ReplicaDiagnosis.available(consensus);
        }
        ReplicaDiagnosis absence = absence();
        if (absence != null) {
            return absence;
        }
        if (!hasJoined || consensus.identity() == 0) {
            return ReplicaDiagnosis.STARTING;
        }
        if (conflict != null) {
            return new ReplicaDiagnosis(State.CONFLICT, conflict);
        }
        if (roles.clusterIds.leaderToJoin() != null) {
            return ReplicaDiagnosis.CATCHING_UP;
        }
        if (roles.hasWorkingLeader() && restriction.delay() != null) {
            return new ReplicaDiagnosis(State.JOINING, restriction.delay());
        }
        if (roles.hasLeader()) {
            return roles.hasWorkingLeader() ? ReplicaDiagnosis.withLeader(consensus) : ReplicaDiagnosis.LEADER_SILENT;
        }
        if (roles.awaitsLostLeases()) {
            return ReplicaDiagnosis.AWAITS_SATELLITE_LEASES;
        }
        return ReplicaDiagnosis.withoutLeader(consensus, roles.candidacy, ticksSinceMembershipChange < REPORT_TICKS);
    }

    private @Nullable String describeSilentMembers() {
        List<GroupMember> silent = ticksSinceMembershipChange < REPORT_TICKS
                ? List.of()
                : consensus.peers().silent();
        return silent.isEmpty()
                ? null
                : "The members " + silent + " do not respond and are not served. If they run an older release,"
                        + " upgrade one release at a time. Otherwise check whether another application uses the same group name.";
    }

    private void setDiagnosis(ReplicaDiagnosis next, @Nullable String conflict) {
        boolean wasRejecting = diagnosis.rejectsOperations();
        diagnosis = next;
        publisher.publish(next, conflict, activation.self());
        if (next.state() == State.AVAILABLE) {
            operations.available(consensus.applier());
        } else if (next.rejectsOperations() && !wasRejecting) {
            operations.failUnsent(next);
        }
    }

    /** Runs the timer only while something is pending. With datagrams, the next heartbeat always is. */
    private void scheduleTick() {
        boolean hasDeadlines = operations.needTimer();
        if (!isTickScheduled
                && (hasDeadlines
                        || (hasJoined && ticksSinceMembershipChange <= REPORT_TICKS)
                        || roles.isWaiting()
                        || barriers.isWaiting()
                        || recovery.isWaiting()
                        || consensus.disk().isWaiting()
                        || isDiskHung
                        || !consensus.outbox().isEmpty()
                        || (hasJoined && !roles.hasLeader() && ticksSinceReport <= REPORT_TICKS)
                        || activation.dependsOnLease()
                        || consensus.hasBacklog())) {
            isTickScheduled = true;
            consensus.schedule(TICK_MILLIS, this::tick);
        }
    }

    /**
     * Advances the timeouts. They count ticks instead of elapsed time, so a member that was paused does not blame the
     * others for its own silence. Only deadlines and leases use the clock.
     */
    private void tick() {
        isTickScheduled = false;
        expireOperations();
        consensus.outbox().tick();
        checkDisk();
        // Timeouts would only cause elections whose messages cannot be delivered either.
        if (consensus.route().isStalled()) {
            consensus.requestReview();
            return;
        }
        ticksSinceMembershipChange = Math.min(ticksSinceMembershipChange + 1, REPORT_TICKS + 1);
        ticksSinceReport = Math.min(ticksSinceReport + 1, REPORT_TICKS + 1);
        roles.candidacy.setGroupSettled(ticksSinceMembershipChange >= REPORT_TICKS);
        roles.tick();
        boolean areCommandsStalled = commands.tick();
        if (barriers.tick() || areCommandsStalled) {
            roles.resynchronize();
        }
        if (++ticks % TICKS_PER_SECOND == 0) {
            configurationRequests.resend();
            recovery.repeat();
        }
        // The heartbeats keep the timer running, so a member that works normally saves most of the reviews.
        boolean isSteady = activation.isAvailable()
                && roles.isSteady()
                && ticksSinceMembershipChange > REPORT_TICKS
                && roles.heartbeats.isRunning();
        if (!isSteady || ticks % TICKS_PER_SECOND == 0) {
            consensus.requestReview();
        }
    }

    /** A member that cannot write must not count toward the majority that the others report (Z-21). */
    private void checkDisk() {
        boolean isHung = consensus.disk().tick() >= HUNG_DISK_SECONDS * TICKS_PER_SECOND;
        if (isHung != isDiskHung) {
            changeAbsence(() -> isDiskHung = isHung);
            if (HUNG_DISK.equals(absence())) {
                LOG.error("Group {}: {}", settings.group(), HUNG_DISK.reason());
            }
        }
    }

    private void expireOperations() {
        operations.expire(
                consensus.environment().monotonicMillis(),
                diagnosis.state(),
                () -> "The operation did not complete within "
                        + settings.timeout().toMillis() + " ms. " + describeDelay());
        commands.removeFailed();
        barriers.removeObsolete();
    }

    private String describeDelay() {
        if (diagnosis.state() != State.AVAILABLE) {
            return diagnosis.reason();
        }
        return consensus.applier().isBusy()
                ? "This member's state machine is blocked or too slow."
                : "A majority of the voters, or the node to be added, did not respond in time.";
    }

    /** Leaves the group permanently and fails all operations. Does nothing if the member has stopped already. */
    void stop(State state, String reason, @Nullable Throwable cause) {
        if (hasStopped) {
            return;
        }
        diagnosis = new ReplicaDiagnosis(state, reason);
        consensus.dropLeader();
        publisher.publish(diagnosis, null, null);
        hasStopped = true;
        leaveGroup();
        finishStop();
        if (state != State.CLOSED) {
            LOG.error("Group {}: {}", settings.group(), reason, cause);
        }
    }

    /** Releases the callers and the store of a stopped member. A full heap can make it necessary to repeat this. */
    void finishStop() {
        if (hasStopped && !hasClosedStore) {
            consensus.applier().stop();
            operations.failAll(diagnosis);
            consensus.disk().close(onClosed);
            hasClosedStore = true;
        }
    }
}
