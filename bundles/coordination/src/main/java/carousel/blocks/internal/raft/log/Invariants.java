package carousel.blocks.internal.raft.log;

/**
 * Checks at run time what Raft's safety rests on (replication 2.1). Each check compares a few numbers, and runs before
 * the step that it guards is stored or applied.
 */
public final class Invariants {
    /** Stops the member. Only a bug, in this member or in another one, or a disk that has lost data can cause it. */
    public static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1;

        public Violation(String fact) {
            super("This member has stopped to protect its state, because an invariant of Raft is violated: " + fact
                    + ". Unless a data directory was replaced by an older copy, this is a bug. Keep the logs and a copy"
                    + " of the data directory for a report, and restart the member.");
        }
    }

    private Invariants() {}

    public static void checkNewTerm(long term, long newTerm) {
        if (newTerm < term) {
            throw new Violation("the term would go back from " + term + " to " + newTerm);
        }
    }

    /** Checks that terms and revisions never fall along the log, and that no entry is from a future term. */
    public static void checkAppend(RaftLog log, RaftEntry entry, long term) {
        long lastTerm = log.lastTerm();
        if (entry.term() < lastTerm || entry.term() > term) {
            throw new Violation("entry " + (log.lastIndex() + 1) + " has the term " + entry.term() + ", expected "
                    + lastTerm + " to " + term);
        }
        if (entry.payload() instanceof VoterConfiguration next
                && next.revisions().base() < log.configuration().revisions().base()) {
            throw new Violation("entry " + (log.lastIndex() + 1) + " would lower the base of the fencing tokens from "
                    + log.configuration().revisions().base() + " to "
                    + next.revisions().base());
        }
    }

    /** Checks that an index is not beyond one that it depends on. The names are those of the error message. */
    public static void checkOrder(String name, long index, String limitName, long limit) {
        if (index > limit) {
            throw new Violation("the " + name + " index " + index + " is after the " + limitName + " index " + limit);
        }
    }
}
