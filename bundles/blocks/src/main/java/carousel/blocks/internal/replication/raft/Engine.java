package carousel.blocks.internal.replication.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.Machine;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.ReplicaStatus;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.ReplicationException;
import carousel.blocks.internal.replication.ReplicationException.Kind;
import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.replication.WholeState;
import carousel.blocks.internal.replication.log.Lineage;
import carousel.blocks.internal.replication.log.RaftLedger;
import carousel.blocks.internal.replication.log.VoterConfiguration;
import carousel.blocks.internal.replication.message.Envelope;
import carousel.blocks.internal.replication.message.RaftMessage;
import carousel.blocks.internal.replication.message.RaftMessage.Chunk;
import carousel.blocks.internal.replication.message.RaftMessage.Continue;
import carousel.blocks.internal.replication.message.RaftMessage.Pull;
import carousel.blocks.internal.replication.message.RaftMessage.Read;
import carousel.blocks.internal.replication.message.RaftMessage.ReadReply;
import carousel.blocks.internal.replication.message.RaftMessage.Report;
import carousel.blocks.internal.replication.raft.RaftPeers.Peer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member of a replicated group: it receives the group's events and the application's operations, and tracks whether
 * the member is available. It owns no thread and reads time only from its {@link Environment}. All methods except
 * {@link #status} and {@link #isReady} run on the protocol thread, and {@link #flush} follows each batch of calls.
 */
final class Engine implements Consensus.Listener {
    static final int TICKS_PER_SECOND = 4;

    private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

    /** How long a new member may take to send its report before it is reported as silent. */
    private static final int REPORT_TICKS = 5 * TICKS_PER_SECOND;

    private final ReplicaSettings settings;
    private final Environment environment;
    private final Consensus consensus;
    private final Roles roles;
    private final CommandSender commands;
    private final ReadBarriers barriers;
    private final VoterChanges voterChanges;
    private final ReplicaStatusPublisher publisher;
    private final Runnable onClosed;

    /** The protocol of release 0.2.0. It ends when this member first belongs to a lineage. */
    private @Nullable Release02Protocol earlierProtocol;

    private final PendingOperations operations = new PendingOperations();
    private final List<PendingOperation<Void>> awaitingContinuation = new ArrayList<>();

    /** This member while it is available, and otherwise null. */
    private @Nullable ReplicaMember self;

    /** Identifies the read barrier that makes this member available, or is null if there is none. */
    private @Nullable Object activation;

    private ReplicaDiagnosis diagnosis = ReplicaDiagnosis.STARTING;
    private boolean hasJoined;
    private boolean wasOverloaded;
    private boolean isTickScheduled;
    private int ticksSinceMembershipChange;
    private int ticksSinceReport;
    private int ticks;

    /**
     * @param wholeState lets the member take part in a group of release 0.2.0, or is null
     * @param onClosed runs when the member has stopped and has closed its store
     */
    Engine(
            ReplicaSettings settings,
            Machine machine,
            @Nullable WholeState wholeState,
            Environment environment,
            ReplicaHost host,
            Runnable onClosed) {
        this.settings = settings;
        this.environment = environment;
        this.onClosed = onClosed;
        consensus = new Consensus(settings, machine, environment, host, this);
        roles = new Roles(consensus);
        commands = new CommandSender(consensus);
        barriers = new ReadBarriers(consensus);
        voterChanges = new VoterChanges(consensus);
        publisher = new ReplicaStatusPublisher(consensus);
        earlierProtocol = wholeState == null ? null : new Release02Protocol(consensus, commands, wholeState);
    }

    void start() {
        consensus.disk.load(consensus.applier, loaded -> {
            consensus.start(loaded);
            consensus.requestReview();
        });
    }

    ReplicaStatus status(int pendingOperations) {
        return publisher.status(pendingOperations);
    }

    boolean isReady() {
        return publisher.state() == State.AVAILABLE && consensus.applier.isAvailable();
    }

    boolean hasStopped() {
        return diagnosis.state().isFinal();
    }

    // ---- Operations of the application

    private boolean accept(PendingOperation<?> operation) {
        if (diagnosis.rejectsOperations()) {
            operation.giveUp(diagnosis.state(), diagnosis.reason());
            return false;
        }
        operations.addTimed(operation);
        return true;
    }

    void submit(byte[] command, PendingOperation<byte[]> operation) {
        if (accept(operation)) {
            commands.add(new CommandSender.Pending(command, operation));
        }
    }

    void readBarrier(PendingOperation<Void> operation) {
        if (accept(operation)) {
            barriers.add(operation::isDone, () -> consensus.applier.run(() -> operation.complete(null)));
        }
    }

    void changeVoters(int node, boolean isAddition, PendingOperation<Void> operation) {
        if (accept(operation)) {
            barriers.add(operation::isDone, () -> voterChanges.add(node, isAddition, operation));
        }
    }

    void awaitReady(PendingOperation<Void> operation) {
        operations.awaitAvailability(operation);
        if (hasStopped()) {
            operations.failAll(diagnosis);
        }
        consensus.requestReview();
    }

    void continueAfterLoss(PendingOperation<Void> operation) {
        Voters voters = consensus.configuration().isNone()
                ? settings.voters()
                : consensus.configuration().voters();
        long nodes = consensus.peers.countNodes(voters);
        if (hasStopped() || diagnosis.state() == State.CONFLICT) {
            operation.giveUp(diagnosis.state(), diagnosis.reason());
        } else if (!roles.hasLeader() && voters.count() > 0 && nodes < voters.majority()) {
            operation.fail(new ReplicationException(
                    Kind.INVALID,
                    diagnosis.state(),
                    "The group has " + voters + ", but members run on only " + nodes + " of those nodes. Start "
                            + voters.majority() + " of them, with or without their data, and try again."));
        } else {
            operation.outcome = Kind.OUTCOME_UNKNOWN;
            operations.addTimed(operation);
            operations.awaitAvailability(operation);
            awaitingContinuation.add(operation);
            requestContinuation();
            consensus.requestReview();
        }
    }

    private void requestContinuation() {
        awaitingContinuation.removeIf(PendingOperation::isDone);
        if (!awaitingContinuation.isEmpty() && diagnosis.rejectsOperations()) {
            consensus.send(new Continue());
        }
    }

    // ---- Events of the process group

    void membershipChanged(GroupMember address, List<GroupMember> members) {
        consensus.address = address;
        consensus.peers.membershipChanged(members.contains(address) ? members : List.of());
        hasJoined = true;
        ticksSinceMembershipChange = 0;
        groupChanged();
        // Review now: a later event of the same batch could hide that the majority was lost.
        if (self != null && !consensus.hasMajority()) {
            deactivate();
        }
    }

    void ringChanged(long sequence) {
        consensus.ringSequence = sequence;
        groupChanged();
    }

    private void groupChanged() {
        consensus.outbox.reset();
        roles.membershipChanged();
        barriers.restart();
        consensus.requestReview();
        if (earlierProtocol != null) {
            earlierProtocol.groupChanged();
        }
    }

    /** Handles the failure to send a message, or a message that was dropped because too many were queued. */
    void messageLost(boolean wasOwn) {
        if (wasOwn) {
            consensus.outbox.reset();
            roles.membershipChanged();
        }
        roles.resynchronize();
        consensus.requestReview();
    }

    void delivered(GroupMember from, ByteBuffer bytes) {
        Envelope envelope = Envelope.decode(bytes);
        if (envelope == null) {
            if (earlierProtocol != null && consensus.lineage().isNone()) {
                earlierProtocol.delivered(from, bytes);
            }
            return;
        }
        RaftMessage message = envelope.message();
        if (from.equals(consensus.address)) {
            consensus.outbox.delivered(message.type());
        }
        if (message instanceof Report report) {
            ticksSinceReport = 0;
            roles.reported(new Peer(from, envelope.lineage(), envelope.term(), report));
            if (report.isLeader() && consensus.identity() != 0) {
                reviewLineage(); // The leader's next messages must already find this member in its lineage.
            }
        }
        if (hasStopped() || consensus.identity() == 0 || roles.handleElection(envelope)) {
            return;
        }
        if (envelope.lineage().isNone() || !envelope.lineage().equals(consensus.lineage())) {
            return;
        }
        if (envelope.term() > consensus.term()) {
            consensus.enterTerm(envelope.term(), () -> {});
        }
        if (message instanceof Chunk || message instanceof Pull) {
            roles.handleTransfer(from, message);
        } else if (envelope.term() == consensus.term()) {
            if (message instanceof Read read) {
                barriers.requested(read);
            } else if (message instanceof ReadReply reply) {
                barriers.replied(reply);
            } else {
                roles.handle(from, message);
            }
        }
    }

    // ---- Events of the log

    @Override
    public void termChanged() {
        roles.termChanged();
        barriers.restart();
        commands.resend();
        voterChanges.resend();
    }

    @Override
    public @Nullable PendingOperation<byte[]> ownCommandCommitted(long number) {
        return commands.committed(number);
    }

    @Override
    public void sessionsChanged() {
        commands.sessionsChanged();
        RaftLedger.Session session = session();
        if (self != null && (session == null || !session.member.equals(self))) {
            deactivate();
        }
    }

    private RaftLedger.@Nullable Session session() {
        RaftLedger.Session session = consensus.ledger().session(consensus.process);
        return session != null && session.member.address().equals(consensus.address) ? session : null;
    }

    // ---- Progress

    /** Sends, stores and applies whatever the preceding calls have made possible. */
    void flush() {
        do {
            if (consensus.isOverloaded() != wasOverloaded) {
                wasOverloaded = !wasOverloaded;
                publisher.overloadChanged(wasOverloaded);
                consensus.requestReview();
            }
            while (!hasStopped() && consensus.takeReviewRequest()) {
                review();
            }
            if (hasStopped()) {
                return;
            }
            RaftLedger.Session session = session();
            if (self != null && session != null && roles.hasLeader()) {
                commands.flush(session, roles.isLeader());
            } else if (earlierProtocol != null) {
                earlierProtocol.flush();
            }
            roles.flush();
            consensus.syncAndAcknowledge();
            barriers.flush(roles);
        } while (consensus.commitAcknowledged() || consensus.isReviewRequested());
        consensus.disk.compactIfDue(consensus.ledger(), consensus.applier);
        consensus.applier.flush(consensus.commitIndex());
        publisher.updateCounters();
        scheduleTick();
    }

    private void review() {
        boolean isMember = !consensus.peers.addresses().isEmpty();
        if (consensus.identity() != 0 && isMember) {
            reviewLineage();
        }
        if (hasStopped()) {
            return;
        }
        boolean mustYield = roles.lineages.mustYield();
        if (consensus.identity() != 0) {
            roles.review(mustYield || !isMember);
        }
        if (isMember) {
            roles.report();
        }
        reviewAvailability(mustYield);
        voterChanges.review(roles.hasLeader());
        String conflict = roles.lineages.describeConflict();
        setDiagnosis(diagnose(mustYield ? conflict : null), conflict != null ? conflict : describeSilentMembers());
    }

    private void reviewLineage() {
        Peer leader = roles.lineages.leaderToJoin();
        if (leader != null) {
            VoterConfiguration configuration = leader.report().configuration();
            if (!consensus.hasState() && configuration.conflictsWith(settings.voters())) {
                stop(
                        State.REJECTED,
                        "This member is configured with " + settings.voters() + ", but the group has "
                                + configuration.voters() + ". Configure all members alike.",
                        null);
                return;
            }
            join(leader.lineage(), leader.term());
        } else if (roles.shouldStartOver()) {
            join(Lineage.NONE, 0);
        }
        if (earlierProtocol != null && !consensus.lineage().isNone()) {
            earlierProtocol.stop();
            earlierProtocol = null;
        }
    }

    private void join(Lineage lineage, long term) {
        deactivate();
        commands.giveUpSent("The group has continued from another member's state.");
        roles.join(lineage, term);
    }

    private void reviewAvailability(boolean mustYield) {
        RaftLedger.Session session = session();
        if (session == null || mustYield || !consensus.hasMajority() || roles.isReceivingSnapshot()) {
            deactivate();
        } else if (self == null && activation == null && roles.hasLeader() && !awaitsSeat()) {
            // The group may have removed this member in entries that it has not seen yet.
            Object started = new Object();
            activation = started;
            barriers.add(() -> !started.equals(activation), this::activate);
        }
    }

    /** A voter is not available before it counts toward the majority, so that a rolling restart can wait for that. */
    private boolean awaitsSeat() {
        return SeatPlanner.offersSeat(
                consensus, consensus.ledger().configuration(), consensus.address.nodeId(), settings.voters());
    }

    private void activate() {
        activation = null;
        RaftLedger.Session session = session();
        if (session != null && consensus.hasMajority() && !awaitsSeat()) {
            self = session.member;
            consensus.applier.available(session.member);
            commands.resend();
        }
        consensus.requestReview();
    }

    private void deactivate() {
        activation = null;
        if (self != null) {
            self = null;
            consensus.applier.unavailable();
            consensus.requestReview();
        }
    }

    private ReplicaDiagnosis diagnose(@Nullable String conflict) {
        if (self != null) {
            return ReplicaDiagnosis.AVAILABLE;
        }
        if (!hasJoined || consensus.identity() == 0) {
            return ReplicaDiagnosis.STARTING;
        }
        if (conflict != null) {
            return new ReplicaDiagnosis(State.CONFLICT, conflict);
        }
        ReplicaDiagnosis earlier = earlierProtocol == null ? null : earlierProtocol.diagnosis();
        if (earlier != null) {
            return earlier;
        }
        return roles.hasLeader()
                ? ReplicaDiagnosis.CATCHING_UP
                : ReplicaDiagnosis.withoutLeader(consensus, roles.candidacy, ticksSinceMembershipChange < REPORT_TICKS);
    }

    private @Nullable String describeSilentMembers() {
        if (ticksSinceMembershipChange < REPORT_TICKS
                || (earlierProtocol != null && earlierProtocol.diagnosis() != null)) {
            return null;
        }
        List<GroupMember> silent = consensus.peers.silent();
        return silent.isEmpty()
                ? null
                : "The members " + silent + " do not respond and are not served. If they run release 0.2.0, upgrade"
                        + " them. Otherwise check whether another application uses the same group name.";
    }

    private void setDiagnosis(ReplicaDiagnosis next, @Nullable String conflict) {
        boolean wasRejecting = diagnosis.rejectsOperations();
        diagnosis = next;
        publisher.publish(next, conflict, self, roles.leaderNode());
        if (next.state() == State.AVAILABLE) {
            operations.available(consensus.applier);
        } else if (next.rejectsOperations() && !wasRejecting) {
            operations.failUnsent(next);
        }
    }

    /** Runs the timer only while something is pending, so that an idle member uses no CPU time and sends nothing. */
    private void scheduleTick() {
        boolean hasDeadlines = operations.needTimer();
        if (!isTickScheduled
                && (hasDeadlines
                        || (hasJoined && ticksSinceMembershipChange <= REPORT_TICKS)
                        || roles.isWaiting()
                        || barriers.isWaiting()
                        || !consensus.outbox.isEmpty()
                        || (hasJoined && !roles.hasLeader() && ticksSinceReport <= REPORT_TICKS)
                        || consensus.hasBacklog())) {
            isTickScheduled = true;
            environment.schedule(1000 / TICKS_PER_SECOND, () -> consensus.host.post(this::tick));
        }
    }

    private void tick() {
        isTickScheduled = false;
        expireOperations();
        consensus.requestReview();
        if (!consensus.outbox.tick()) {
            return;
        }
        ticksSinceMembershipChange = Math.min(ticksSinceMembershipChange + 1, REPORT_TICKS + 1);
        ticksSinceReport = Math.min(ticksSinceReport + 1, REPORT_TICKS + 1);
        roles.tick();
        boolean areCommandsStalled = commands.tick();
        if (barriers.tick() || areCommandsStalled) {
            roles.resynchronize();
        }
        if (++ticks % TICKS_PER_SECOND == 0) {
            voterChanges.resend();
            requestContinuation();
        }
    }

    private void expireOperations() {
        operations.expire(
                environment.monotonicMillis(),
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
        return consensus.applier.isBusy()
                ? "This member's state machine is blocked or too slow."
                : "A majority of the voters, or the node to be added, did not respond in time.";
    }

    /** Leaves the group permanently and fails all operations. Does nothing if the member has left already. */
    void stop(State state, String reason, @Nullable Throwable cause) {
        if (hasStopped()) {
            return;
        }
        diagnosis = new ReplicaDiagnosis(state, reason);
        self = null;
        consensus.applier.stop();
        publisher.publish(diagnosis, null, null, 0);
        consensus.host.leave();
        operations.failAll(diagnosis);
        consensus.disk.close(onClosed);
        if (state != State.CLOSED) {
            LOG.error("Group {}: {}", settings.group(), reason, cause);
        }
    }
}
