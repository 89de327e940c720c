package carousel.blocks.internal.raft;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.raft.message.RaftMessage.Read;
import carousel.blocks.internal.raft.message.RaftMessage.ReadReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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

        boolean isConfirmed() {
            return isComplete(Long.MAX_VALUE);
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

    /** The running queries, oldest first. They complete in this order. */
    private final Deque<Round> rounds = new ArrayDeque<>();

    private long lastNumber;

    ReadBarriers(Consensus consensus) {
        this.consensus = consensus;
    }

    /** Requests a barrier. The action runs on the protocol thread, unless the barrier has become obsolete. */
    void add(BooleanSupplier isObsolete, Runnable action) {
        waiting.add(new Barrier(isObsolete, action));
    }

    /** Abandons the running queries. Their barriers join the next one. */
    void restart() {
        while (!rounds.isEmpty()) {
            waiting.addAll(0, rounds.removeLast().barriers);
        }
    }

    /** Repeats the queries if other voters must now confirm one of them. */
    void review(Roles roles) {
        if (rounds.stream().anyMatch(round -> !round.isConfirmed() && !round.witnesses.equals(roles.witnesses()))) {
            restart();
        }
    }

    /** Repeats the last query for a voter that may have ignored it, because it was not in this term yet. */
    void reported(RaftPeers.Peer peer) {
        Round round = rounds.peekLast();
        if (round != null
                && round.witnesses.contains(peer.address())
                && !round.confirmations.contains(peer.identity())
                && !round.isConfirmed()) {
            consensus.send(peer.address(), round.read);
        }
    }

    void requested(GroupMember reader, Read read) {
        unanswered.put(reader, read);
    }

    /**
     * Handles a reply from the current term. It also counts for the earlier queries, because it was sent after they had
     * begun. A member answers only the latest query that it has received.
     */
    void replied(ReadReply reply) {
        boolean isCovered = false;
        for (Round round : rounds.reversed()) {
            isCovered |= round.read.equals(reply.read());
            if (!isCovered) {
                continue;
            }
            round.confirmations.add(reply.identity());
            // A later index from the leader would only delay the query.
            if (reply.configuration().isNone() || round.fromLeader != null) {
                continue;
            }
            // Z-20: a leader has every committed entry. A member passes a barrier before it becomes available, so one
            // that is ahead of a reverted leader never serves its own state.
            if (reply.lastIndex() < round.commitIndexAtStart) {
                consensus.diverged("the leader's log ends before index " + round.commitIndexAtStart);
                return;
            }
            round.fromLeader = reply;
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
        while (!rounds.isEmpty() && rounds.element().isComplete(consensus.commitIndex())) {
            for (Barrier barrier : rounds.remove().barriers) {
                if (!barrier.isObsolete().getAsBoolean()) {
                    barrier.action().run();
                }
            }
        }
        // A barrier never joins a running query. Its replies may predate the call, and with it a commit that the
        // caller has already observed.
        if (!waiting.isEmpty() && roles.hasLeader() && consensus.route().mayQuery(rounds.size())) {
            Read read = new Read(consensus.process(), ++lastNumber);
            List<GroupMember> witnesses = roles.witnesses();
            rounds.add(new Round(read, waiting, witnesses, consensus.commitIndex()));
            waiting = new ArrayList<>();
            consensus.send(witnesses, read);
        }
    }

    void removeObsolete() {
        waiting.removeIf(barrier -> barrier.isObsolete().getAsBoolean());
    }

    boolean isWaiting() {
        return !rounds.isEmpty();
    }

    /** Counts a tick. Returns whether the oldest query has stalled. */
    boolean tick() {
        Round round = rounds.peek();
        if (round == null || ++round.ticks < RETRY_TICKS) {
            return false;
        }
        // A confirmed query only waits for this member to catch up. Repeating it would move its target.
        if (round.isConfirmed()) {
            round.ticks = 0;
        } else {
            restart();
        }
        return true;
    }
}
