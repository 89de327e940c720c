package carousel.totem.internal;

import carousel.api.internal.log.Priority;
import carousel.api.totem.RingCounter;
import carousel.api.totem.RingId;
import carousel.api.totem.RingState;
import carousel.totem.internal.failover.DetectionMode;
import carousel.totem.internal.failover.Failover;
import carousel.totem.internal.failover.FailoverTiming;
import carousel.totem.internal.failover.PeerTimes;
import carousel.totem.internal.lease.LeaseKeeper;
import carousel.totem.internal.membership.CommitGate;
import carousel.totem.internal.membership.Commitment;
import carousel.totem.internal.membership.GatherReason;
import carousel.totem.internal.membership.Gathering;
import carousel.totem.internal.membership.RingInstallation;
import carousel.totem.internal.membership.RingRecovery;
import carousel.totem.internal.message.OrderedDelivery;
import carousel.totem.internal.message.SendQueues;
import carousel.totem.internal.token.LastToken;
import carousel.totem.internal.token.TokenPassing;
import java.nio.ByteBuffer;

/**
 * The state machine of a member. Each transition is a method that lists its steps in order.
 *
 * <pre>
 * start
 *   |
 *   v      commit()             recover()              install()
 * GATHER -----------> COMMIT -----------> RECOVERY -----------> OPERATIONAL
 *  ^  |                 |                     |                      |
 *  +--+-----------------+---------------------+----------------------+
 *                            gather()
 * </pre>
 *
 * <ul>
 * <li>{@link #commit}: all candidates agree, this node has the commit token, and the {@link CommitGate} is open.
 * <li>{@link #recover}: the commit token has returned with every member's entry.
 * <li>{@link #install}: the surviving members of the old ring have the same old messages.
 * <li>{@link #gather}: the token is lost, a node joins or leaves, another ring is detected, a candidate does not
 *     respond, this node fails to receive messages, or the owner requests it. {@link
 *     GatherReason} lists all reasons.
 * </ul>
 *
 * <p>{@link DatagramIntake} shows how each datagram is handled in each state.
 */
final class RingStates implements RingTransitions {
    private final RingContext context;
    private final Failover failover;
    private final LeaseKeeper leaseKeeper;
    private final CommitGate gate;
    private final OrderedDelivery delivery;
    private final RingRecovery recovery;
    private final RingInstallation installation;
    private final TokenPassing tokenPassing;
    private final Gathering gathering;
    private final Commitment commitment;
    private RingState current = RingState.OPERATIONAL;

    /**
     * Creates the state machine and the objects that implement its states.
     *
     * @param visitEnded runs after each token visit (protocol rule T-16)
     */
    RingStates(RingContext context, SendQueues sendQueues, Runnable visitEnded) {
        this.context = context;
        leaseKeeper = new LeaseKeeper(context, new LeaseOwner());
        failover = new Failover(context, this, new FailoverMembership(), leaseKeeper);
        gate = new CommitGate(context, this, leaseKeeper, new CommitRetry());
        delivery = new OrderedDelivery(context);
        recovery = new RingRecovery(context);
        installation = new RingInstallation(context, delivery);
        tokenPassing = new TokenPassing(context, this, failover, gate, recovery, delivery, sendQueues, visitEnded);
        gathering = new Gathering(context, this, failover, leaseKeeper, gate, tokenPassing.timers());
        commitment = new Commitment(context, this, gathering);
    }

    @Override
    public RingState current() {
        return current;
    }

    OrderedDelivery delivery() {
        return delivery;
    }

    TokenPassing tokenPassing() {
        return tokenPassing;
    }

    Gathering gathering() {
        return gathering;
    }

    Commitment commitment() {
        return commitment;
    }

    Failover failover() {
        return failover;
    }

    LeaseKeeper leaseKeeper() {
        return leaseKeeper;
    }

    @Override
    public void gather(GatherReason reason) {
        RingContext.LOG.debug("entering GATHER state from {}.", reason);
        moveTo(RingState.GATHER);
        tokenPassing.expectNoToken();
        gathering.begin();
        failover.scheduleCheck();
    }

    @Override
    public void withdraw() {
        RingContext.LOG.debug("withdrawing from ring {}.", context.ringId);
        moveTo(RingState.GATHER);
        tokenPassing.expectNoToken();
        gathering.keepOnlySelf();
        commitment.skipSequence();
        if (gate.admits(gathering.candidates())) {
            propose();
        } else {
            gathering.begin();
        }
    }

    @Override
    public void propose() {
        if (gate.admits(gathering.candidates())) {
            commit(commitment.create(gathering.candidates()));
        }
    }

    @Override
    public void accept(ByteBuffer token, int at, int length) {
        if (gate.admits(gathering.candidates())) {
            commit(context.lastToken.begin(token, at, length));
        } else {
            gate.keep(token, at, length);
        }
    }

    /**
     * Moves from GATHER to COMMIT: fills this node's entry and forwards the token (K-2).
     *
     * @param token the commit token, which must be in the buffer of {@link LastToken}
     */
    private void commit(ByteBuffer token) {
        RingId proposed = commitment.fillEntry(token);
        if (!commitment.store(proposed)) {
            return;
        }
        RingContext.LOG.debug("entering COMMIT state for ring {}.", proposed);
        context.ringId = proposed;
        context.recordRingSequence(proposed.sequence());
        moveTo(RingState.COMMIT);
        leaseKeeper.committed();
        gathering.stop();
        tokenPassing.committed();
        commitment.send(token);
    }

    @Override
    public void recover(ByteBuffer commitToken, int at) {
        RingContext.LOG.debug("entering RECOVERY state for ring {}.", context.ringId);
        moveTo(RingState.RECOVERY);
        context.recoveredRingId = context.ringId;
        leaseKeeper.recovering(commitToken, at);
        recovery.begin(commitToken, at);
        tokenPassing.recovering();
        commitment.forward(commitToken, at);
    }

    @Override
    public void originateToken() {
        if (context.isRepresentative() && recovery.originateToken()) {
            context.lastToken.send();
            tokenPassing.timers().tokenSent(false);
        }
    }

    @Override
    public void install() {
        // The protocol prescribes the order of these steps.
        installation.deliverRecovered();
        installation.announceTransition(recovery.transitional());
        installation.deliverAfterGaps(recovery.transitional());
        gathering.installed();
        installation.changeWindows();
        moveTo(RingState.OPERATIONAL);
        gate.installed();
        leaseKeeper.installed();
        failover.installed(installation.left(), installation.lost());
        installation.announceRing();
    }

    @Override
    public void tokenLost() {
        context.statistics.count(lost(current));
        switch (current) {
            case OPERATIONAL -> {
                RingContext.PROBLEM_LOG.info(
                        Priority.NOTICE,
                        "A processor failed, forming new configuration: token timed out ({}ms), waiting {}ms for consensus.",
                        context.settings.tokenMillis(),
                        context.settings.consensusMillis());
                gather(GatherReason.TOKEN_LOST_IN_OPERATIONAL);
            }
            case GATHER -> gathering.tokenTimedOut();
            case COMMIT -> gather(GatherReason.TOKEN_LOST_IN_COMMIT);
            case RECOVERY -> gather(GatherReason.TOKEN_LOST_IN_RECOVERY);
        }
    }

    @Override
    public void failedToReceive() {
        gathering.reportFailedToReceive();
    }

    private void moveTo(RingState next) {
        boolean isAllowed = switch (next) {
            case GATHER -> true;
            case COMMIT -> current == RingState.GATHER;
            case RECOVERY -> current == RingState.COMMIT;
            case OPERATIONAL -> current == RingState.RECOVERY;
        };
        if (!isAllowed) {
            throw new IllegalStateException("invalid ring state transition from " + current + " to " + next);
        }
        current = next;
        context.statistics.count(entered(next));
    }

    private static RingCounter entered(RingState state) {
        return switch (state) {
            case GATHER -> RingCounter.GATHER_ENTERED;
            case COMMIT -> RingCounter.COMMIT_ENTERED;
            case RECOVERY -> RingCounter.RECOVERY_ENTERED;
            case OPERATIONAL -> RingCounter.OPERATIONAL_ENTERED;
        };
    }

    private static RingCounter lost(RingState state) {
        return switch (state) {
            case OPERATIONAL -> RingCounter.OPERATIONAL_TOKEN_LOST;
            case GATHER -> RingCounter.GATHER_TOKEN_LOST;
            case COMMIT -> RingCounter.COMMIT_TOKEN_LOST;
            case RECOVERY -> RingCounter.RECOVERY_TOKEN_LOST;
        };
    }

    // The parts call each other in both directions. These classes carry the calls to parts that are created later.

    private final class LeaseOwner implements LeaseKeeper.Owner {
        @Override
        public DetectionMode mode() {
            return failover.mode();
        }

        @Override
        public FailoverTiming timing() {
            return failover.timing();
        }

        @Override
        public PeerTimes peerTimes() {
            return failover.peerTimes();
        }

        @Override
        public boolean isOperational() {
            return current == RingState.OPERATIONAL;
        }

        @Override
        public boolean isCandidate(int nodeId) {
            return gathering.isCandidate(nodeId);
        }

        @Override
        public void promiseReleased() {
            gate.retrySoon();
        }
    }

    private final class FailoverMembership implements Failover.Membership {
        @Override
        public NodeSet expectedMembers() {
            return gathering.expectedMembers();
        }

        @Override
        public void fail(NodeSet nodes, GatherReason reason) {
            gathering.fail(nodes, reason);
        }

        @Override
        public void sendLeave() {
            gathering.sendLeave();
        }
    }

    private final class CommitRetry implements CommitGate.Retry {
        @Override
        public void proposal() {
            gathering.commitWhenAgreed();
        }

        @Override
        public void commitToken(ByteBuffer token) {
            commitment.received(token, 0);
        }
    }
}
