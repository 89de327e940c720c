package carousel.blocks.internal.replication.raft;

import carousel.blocks.internal.replication.log.VoterConfiguration;
import carousel.blocks.internal.replication.message.RaftMessage.Read;
import carousel.blocks.internal.replication.message.RaftMessage.ReadReply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Waits until this member has committed everything that any member had committed at the time of a call (Z-14). */
final class ReadBarriers {
    private static final int RETRY_TICKS = Engine.TICKS_PER_SECOND;

    private record Barrier(BooleanSupplier isObsolete, Runnable action) {}

    /** One query, which serves all barriers that were requested before it was sent. */
    private static final class Round {
        final Read read;
        final List<Barrier> barriers;
        final Set<Long> confirmations = new HashSet<>();

        @Nullable
        ReadReply fromLeader;

        int ticks;

        Round(Read read, List<Barrier> barriers) {
            this.read = read;
            this.barriers = barriers;
        }

        boolean isComplete(long commitIndex) {
            ReadReply reply = fromLeader;
            return reply != null
                    && commitIndex >= reply.lastIndex()
                    && reply.configuration().seats().values().stream()
                                    .filter(confirmations::contains)
                                    .count()
                            >= reply.configuration().majority();
        }
    }

    private final Consensus consensus;
    private final List<Read> unanswered = new ArrayList<>();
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

    void requested(Read read) {
        unanswered.add(read);
    }

    /** Handles a reply from the current term. */
    void replied(ReadReply reply) {
        if (round != null && round.read.equals(reply.read())) {
            round.confirmations.add(reply.identity());
            if (!reply.configuration().isNone()) {
                round.fromLeader = reply;
            }
        }
    }

    /** Answers the other members' queries, completes this member's barriers and starts the next query. */
    void flush(Roles roles) {
        boolean isLeader = roles.isLeader();
        if (!unanswered.isEmpty() && (isLeader || roles.isSeatedByLeader())) {
            // Followers can learn of a commit before the leader does, so its commit index would be too low.
            VoterConfiguration configuration = isLeader ? consensus.configuration() : VoterConfiguration.NONE;
            for (Read read : unanswered) {
                consensus.send(new ReadReply(read, consensus.identity(), consensus.log.lastIndex(), configuration));
            }
        }
        unanswered.clear();
        Round running = round;
        if (running != null && running.isComplete(consensus.commitIndex())) {
            round = null;
            for (Barrier barrier : running.barriers) {
                if (!barrier.isObsolete().getAsBoolean()) {
                    barrier.action().run();
                }
            }
        }
        if (round == null && roles.hasLeader() && !waiting.isEmpty()) {
            Read read = new Read(consensus.process, ++lastNumber);
            round = new Round(read, waiting);
            waiting = new ArrayList<>();
            consensus.send(read);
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
