package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage.Read;
import carousel.blocks.internal.raft.message.RaftMessage.ReadReply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits until this member has committed everything that any member had committed at the time of a call (Z-14; thesis
 * 6.4). The leader's last index covers all of that, unless a later leader exists. A majority that is still in the
 * leader's term after the call rules that out. Reads do not use the leases, so they never depend on a clock.
 */
final class ReadBarriers {
    private static final int RETRY_TICKS = Engine.TICKS_PER_SECOND;

    private record Barrier(BooleanSupplier isObsolete, Runnable action) {}

    /** One query, which serves all barriers that were requested before it was sent. */
    private static final class Round {
        final Read read;
        final List<Barrier> barriers;
        final List<GroupMember> witnesses;
        final long commitIndexAtStart;
        final Set<Long> confirmations = new HashSet<>();

        @Nullable
        ReadReply fromLeader;

        int ticks;

        Round(Read read, List<Barrier> barriers, List<GroupMember> witnesses, long commitIndexAtStart) {
            this.witnesses = witnesses;
            this.commitIndexAtStart = commitIndexAtStart;
            this.read = read;
            this.barriers = barriers;
        }

        boolean isComplete(long commitIndex) {
            ReadReply reply = fromLeader;
            return reply != null
                    && commitIndex >= reply.lastIndex()
                    && reply.configuration().isMajority(confirmations);
        }
    }

    private final Consensus consensus;

    /** The latest query of each member that this one has yet to answer. */
    private final Map<GroupMember, Read> unanswered = new LinkedHashMap<>();

    private List<Barrier> waiting = new ArrayList<>();
    private @Nullable Round round;
    private long lastNumber;

    ReadBarriers(Consensus consensus) {
        this.consensus = consensus;
    }

    /** Requests a barrier. The action runs on the protocol thread, unless the barrier has become obsolete. */
    void add(BooleanSupplier isObsolete, Runnable action) {
        waiting.add(new Barrier(isObsolete, action));
    }

    /** Abandons the running query. Its barriers join the next one. */
    void restart() {
        if (round != null) {
            waiting.addAll(0, round.barriers);
            round = null;
        }
    }

    /** Repeats an unconfirmed query if other voters must now confirm it. */
    void review(Roles roles) {
        if (round != null && !round.isComplete(Long.MAX_VALUE) && !round.witnesses.equals(roles.witnesses())) {
            restart();
        }
    }

    /** Repeats the query for a voter that may have ignored it, because it was not in this term yet. */
    void reported(RaftPeers.Peer peer) {
        if (round != null
                && round.witnesses.contains(peer.address())
                && !round.confirmations.contains(peer.identity())
                && !round.isComplete(Long.MAX_VALUE)) {
            consensus.send(peer.address(), round.read);
        }
    }

    void requested(GroupMember reader, Read read) {
        unanswered.put(reader, read);
    }

    /** Handles a reply from the current term. */
    void replied(ReadReply reply) {
        if (round != null && round.read.equals(reply.read())) {
            round.confirmations.add(reply.identity());
            if (reply.configuration().isNone()) {
                return;
            }
            // Z-20: a leader has every committed entry. A member passes a barrier before it becomes available, so one
            // that is ahead of a reverted leader never serves its own state.
            if (reply.lastIndex() < round.commitIndexAtStart) {
                consensus.diverged("the leader's log ends before index " + round.commitIndexAtStart);
            } else {
                round.fromLeader = reply;
            }
        }
    }

    /** Answers the other members' queries, completes this member's barriers and starts the next query. */
    void flush(Roles roles) {
        if (!unanswered.isEmpty() && roles.mayAnswerReads()) {
            if (consensus.route().answersRead(roles.isLeader() || roles.isVoterForLeader())) {
                // On the ring, followers can learn of a commit before the leader does, so its commit index would be
                // too low. Its last index also covers the first entry of its term, as the thesis requires.
                VoterConfiguration configuration =
                        roles.isLeader() ? consensus.configuration() : VoterConfiguration.NONE;
                unanswered.forEach((reader, read) -> consensus.send(
                        reader,
                        new ReadReply(
                                read, consensus.identity(), consensus.log().lastIndex(), configuration)));
            }
            unanswered.clear();
        }
        Round running = round;
        if (running != null && running.isComplete(consensus.commitIndex())) {
            round = null;
            for (Barrier barrier : running.barriers) {
                if (!barrier.isObsolete().getAsBoolean()) {
                    barrier.action().run();
                }
            }
        }
        // A barrier never joins a running query. Its replies may predate the call, and with it a commit that the
        // caller has already observed.
        if (round == null && roles.hasLeader() && !waiting.isEmpty()) {
            Read read = new Read(consensus.process(), ++lastNumber);
            List<GroupMember> witnesses = roles.witnesses();
            round = new Round(read, waiting, witnesses, consensus.commitIndex());
            waiting = new ArrayList<>();
            consensus.send(witnesses, read);
        }
    }

    void removeObsolete() {
        waiting.removeIf(barrier -> barrier.isObsolete().getAsBoolean());
    }

    boolean isWaiting() {
        return round != null;
    }

    /** Counts a tick. Returns whether the query has stalled and is repeated. */
    boolean tick() {
        if (round == null || ++round.ticks < RETRY_TICKS) {
            return false;
        }
        // A confirmed query only waits for this member to catch up. Repeating it would move its target.
        if (round.isComplete(Long.MAX_VALUE)) {
            round.ticks = 0;
        } else {
            restart();
        }
        return true;
    }
}
