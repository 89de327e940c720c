package carousel.blocks.internal.raft;

import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.message.RaftMessage.Append;
import carousel.blocks.internal.raft.message.RaftMessage.Commit;
import carousel.blocks.internal.raft.message.RaftMessage.Fetch;
import carousel.blocks.internal.raft.message.RaftMessage.Report;

/**
 * Copies the leader's log (Z-4), and requests the entries that this member has missed. It always requests those after
 * its matched index, which starts at its commit index in each term. The thesis's search for the last common entry is
 * thus unnecessary: every leader has the committed entries, and the first answer overwrites any conflict after them.
 */
final class RaftFollower {
    private static final int FETCH_RETRY_TICKS = Engine.TICKS_PER_SECOND;

    private final Consensus consensus;

    /** The highest index that the leader is known to have, or -1 if nothing is known. */
    private long leaderLastIndex = -1;

    /** The highest index that the leader is known to have committed. A notice of it can overtake the entries. */
    private long leaderCommitIndex;

    private boolean isCaughtUp;
    private boolean isProbeDue;
    private boolean isFetching;
    private int unansweredTicks;
    private long commitIndexAtTick;

    RaftFollower(Consensus consensus) {
        this.consensus = consensus;
    }

    void termChanged() {
        leaderLastIndex = -1;
        leaderCommitIndex = 0;
        isCaughtUp = false;
        isFetching = false;
        unansweredTicks = 0;
    }

    boolean isCaughtUp() {
        return isCaughtUp;
    }

    boolean suspectsLeader() {
        return consensus.route().isLeaderSilent(unansweredTicks);
    }

    /** Requests the leader's position, because messages may have been lost. */
    void probe() {
        isProbeDue = true;
    }

    /**
     * Handles the leader's report. A leader reports after the group has changed or its commits have stalled, so the
     * last acknowledgement or request of this member may have been lost, and both are repeated.
     */
    void leaderReported(Report report) {
        leaderLastIndex = Math.max(leaderLastIndex, report.last().index());
        leaderCommitted(new Commit(report.commitIndex(), report.extension().checksum()));
        consensus.repeatAck();
        isFetching = false;
        unansweredTicks = 0;
    }

    void leaderCommitted(Commit commit) {
        consensus.expect(commit);
        commitUpTo(commit.index());
    }

    /** Entries after the matched index may be an earlier leader's, so the leader's commit says nothing about them. */
    private void commitUpTo(long index) {
        leaderCommitIndex = Math.max(leaderCommitIndex, index);
        consensus.commit(Math.min(leaderCommitIndex, consensus.matchedIndex()));
    }

    /** Records that the leader no longer has the entries that this member needs. */
    void fellBehind() {
        probe(); // The leader sends new entries again only after it has answered a request completely.
        isFetching = false;
        unansweredTicks = 0;
        setCaughtUp(false);
    }

    private void setCaughtUp(boolean now) {
        if (isCaughtUp != now) {
            isCaughtUp = now;
            consensus.requestReview();
        }
    }

    /**
     * Handles the thesis's AppendEntries. The caller has checked that it comes from the leader of the current term.
     * There is no response: an accepted entry is acknowledged when it is durable, and a gap leads to a request in
     * {@link #flush}.
     */
    void appended(Append append, boolean isReceivingSnapshot) {
        leaderLastIndex = Math.max(leaderLastIndex, append.lastIndex());
        if (append.recipient() != 0) {
            unansweredTicks = 0; // The leader is alive, even if it is serving another member first.
            isFetching &= append.recipient() != consensus.process() || !append.isLast();
        }
        LogPosition previous = append.previous();
        if (consensus.contradictsCommitted(previous)) {
            return;
        }
        // Two logs that have an entry of the same term at the same index are equal up to there (thesis 3.5).
        boolean isAccepted = !isReceivingSnapshot
                && !consensus.isOverloaded()
                && (previous.index() <= consensus.matchedIndex()
                        || consensus.log().contains(previous));
        if (isAccepted) {
            consensus.matched(previous.index());
        }
        long index = previous.index();
        for (RaftEntry sent : append.entries()) {
            // Resolve every reference, so that the cache releases the commands of rejected entries too.
            Payload payload = sent.payload() instanceof CommandReference id
                    ? consensus.requests().take(id)
                    : sent.payload();
            index++;
            if (index <= consensus.commitIndex()
                    && consensus.contradictsCommitted(new LogPosition(sent.term(), index))) {
                return;
            }
            // Only the next entry is accepted. Earlier ones are duplicates, and after an unresolved reference the rest
            // would leave a gap.
            if (isAccepted && payload != null && index == consensus.matchedIndex() + 1) {
                accept(index, new RaftEntry(sent.term(), payload));
            }
        }
        commitUpTo(append.commitIndex());
    }

    private void accept(long index, RaftEntry entry) {
        // Truncating without a conflict could remove entries that this member has acknowledged, if the message is an
        // old copy.
        if (consensus.log().contains(new LogPosition(entry.term(), index))) {
            consensus.matched(index);
            return;
        }
        // The terms differ, so this entry and all later ones come from a deposed leader and were never committed
        // (thesis 3.5).
        if (index <= consensus.log().lastIndex()) {
            consensus.truncate(index);
        }
        consensus.append(entry);
    }

    /** Requests missing entries. Call this only while there is a leader and no snapshot is being received. */
    void flush() {
        // Requesting more entries would only fill the memory. The other voters commit without this member meanwhile.
        if (consensus.isOverloaded()) {
            fellBehind();
            return;
        }
        boolean isBehind = consensus.matchedIndex() < leaderLastIndex;
        if (!isBehind && leaderLastIndex >= 0) {
            setCaughtUp(true);
        }
        if ((isBehind || isProbeDue) && !isFetching) {
            isFetching = true;
            isProbeDue = false;
            consensus.sendToLeader(new Fetch(consensus.process(), consensus.matchedIndex()));
        }
    }

    boolean isWaiting() {
        return isFetching
                || consensus.commitIndex()
                        < Math.max(Math.max(leaderLastIndex, leaderCommitIndex), consensus.matchedIndex());
    }

    /**
     * Repeats an unanswered request, and asks for the leader's position if a commit is overdue. The leader sends
     * nothing twice by itself, so this is what recovers from a lost last message.
     */
    void tick() {
        if (isFetching && ++unansweredTicks % FETCH_RETRY_TICKS == 0) {
            isFetching = false;
            probe();
        } else if (!isFetching && isWaiting() && consensus.commitIndex() == commitIndexAtTick) {
            probe();
        }
        commitIndexAtTick = consensus.commitIndex();
    }
}
