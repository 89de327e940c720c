package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.message.RaftMessage.Heartbeat;
import carousel.blocks.internal.raft.message.RaftMessage.HeartbeatReply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends this member's heartbeats. Their replies show that the leader works (Z-19), and renew this member's lease (Z-18).
 *
 * <p>In the thesis the leader sends the heartbeats. Here each member does, and the leader replies. One round trip then
 * tests both directions, and gives the member a lease that it measures from a moment on its own clock.
 */
final class Heartbeats {
    /** A member suspects its leader at the tick after three unanswered heartbeats. Its own pauses add no ticks. */
    private static final int SUSPICION_TICKS = 4;

    /** Replies to older heartbeats are ignored. Their leases would have almost ended. */
    private static final int MAX_ROUNDS = 16;

    /** Covers the age of the last renewal when a pause begins, and the next renewal after it. */
    private static final long LEASE_MARGIN_MILLIS = 600;

    /** Leaves time to replace a leader, and to repeat that election once, even with a short failure timeout. */
    private static final long MIN_LEASE_MILLIS = 2500;

    /** One heartbeat and its replies. */
    private static final class Round {
        final Heartbeat heartbeat;
        final long sentMillis;
        final Set<Long> confirmations = new HashSet<>();

        @Nullable
        HeartbeatReply fromLeader;

        Round(Heartbeat heartbeat, long sentMillis) {
            this.heartbeat = heartbeat;
            this.sentMillis = sentMillis;
        }
    }

    /** The values that determine a heartbeat's reply. If they change, the next heartbeat is sent immediately. */
    private record Situation(List<GroupMember> witnesses, long incarnation, boolean hasCommittedInTerm) {}

    private final Consensus consensus;
    private final Runnable onRenewal;
    private final Deque<Round> rounds = new ArrayDeque<>();
    private @Nullable Situation situation;
    private long lastNumber;
    private int unansweredTicks;
    private long lastProgress;
    private long leasedIncarnation;
    private long leaseEndMillis;
    private long longestLeaseMillis = MIN_LEASE_MILLIS;

    Heartbeats(Consensus consensus, Runnable onRenewal) {
        this.consensus = consensus;
        this.onRenewal = onRenewal;
    }

    /** Returns the lease that this member grants as the leader. It outlasts every pause that the ring tolerates. */
    long leaseMillis() {
        return Math.max(MIN_LEASE_MILLIS, consensus.host().session().toleratedPauseMillis() + LEASE_MARGIN_MILLIS);
    }

    /** Notes a lease that a voter grants. The lengths differ while a new failure timeout is being rolled out. */
    void leaseReported(long millis) {
        longestLeaseMillis = Math.max(longestLeaseMillis, millis);
    }

    /** Returns the longest lease that an earlier leader may have granted. */
    long longestLeaseMillis() {
        return Math.max(longestLeaseMillis, leaseMillis());
    }

    /** Returns when the lease of a session ends, which may be in the past. */
    long leaseEndMillis(long incarnation) {
        return incarnation == leasedIncarnation ? leaseEndMillis : Long.MIN_VALUE;
    }

    /** Returns whether this member sends heartbeats, for which it needs ticks. */
    boolean isRunning() {
        return situation != null;
    }

    boolean suspectsLeader() {
        return unansweredTicks >= SUSPICION_TICKS;
    }

    /** Forgets the heartbeats in flight. Only replies of one term may add up to a majority. */
    void restart() {
        rounds.clear();
        situation = null;
        unansweredTicks = 0;
    }

    void review(Roles roles) {
        if (consensus.leader() == null || !consensus.route().hasHeartbeats()) {
            restart();
            return;
        }
        Situation now = new Situation(
                roles.witnesses(),
                incarnation(),
                consensus.committed().position().term() == consensus.term());
        if (!now.equals(situation)) {
            situation = now;
            send(now);
        }
    }

    void tick() {
        Situation current = situation;
        GroupMember leader = consensus.leader();
        if (current != null && leader != null) {
            // On a slow link, the replies wait behind the leader's bulk data. Its progress also tests both directions.
            long progress = consensus.outbox().progress(leader);
            unansweredTicks = progress == lastProgress ? unansweredTicks + 1 : 1;
            lastProgress = progress;
            send(current);
        }
    }

    private long incarnation() {
        CommittedState.Session session = consensus.session();
        return session == null ? 0 : session.member.incarnation();
    }

    private void send(Situation current) {
        Heartbeat heartbeat = new Heartbeat(++lastNumber, incarnation());
        rounds.add(new Round(heartbeat, consensus.environment().monotonicMillis()));
        if (rounds.size() > MAX_ROUNDS) {
            rounds.remove();
        }
        consensus.outbox().sendOnce(current.witnesses(), consensus.envelope(heartbeat));
    }

    /** Handles a reply from the current term. */
    void replied(HeartbeatReply reply) {
        for (Round round : rounds) {
            if (round.heartbeat.number() == reply.number()) {
                round.confirmations.add(reply.identity());
                if (!reply.configuration().isNone()) {
                    if (suspectsLeader()) {
                        consensus.requestReview();
                    }
                    round.fromLeader = reply;
                    unansweredTicks = 0;
                }
                renewIfConfirmed(round);
            }
        }
    }

    /**
     * The leader's grant alone is not enough, because it may have been deposed without knowing. But if a majority was
     * still in its term after the heartbeat was sent, every later leader is elected after that moment. Such a leader
     * waits for a whole lease before it ends a session, and so outlasts a lease that counts from the sending.
     */
    private void renewIfConfirmed(Round round) {
        HeartbeatReply grant = round.fromLeader;
        if (grant == null || grant.leaseMillis() == 0 || !grant.configuration().isMajority(round.confirmations)) {
            return;
        }
        long incarnation = round.heartbeat.incarnation();
        long endMillis = round.sentMillis + grant.leaseMillis();
        // A grant for an earlier session is worthless, and replies can arrive in any order.
        if (incarnation == incarnation() && endMillis > leaseEndMillis(incarnation)) {
            leasedIncarnation = incarnation;
            leaseEndMillis = endMillis;
            onRenewal.run();
        }
    }

    /** Tells all members that this process holds no lease any more. If that is lost, they wait for the lease. */
    void sayFarewell() {
        consensus
                .outbox()
                .sendOnce(
                        consensus.peers().reporting().stream()
                                .filter(member -> !member.equals(consensus.address()))
                                .toList(),
                        consensus.envelope(new Heartbeat(++lastNumber, Heartbeat.FAREWELL)));
    }
}
