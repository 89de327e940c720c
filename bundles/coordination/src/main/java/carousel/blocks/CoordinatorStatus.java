package carousel.blocks;

import java.util.List;
import java.util.Optional;

/**
 * One member's view of its group, for health checks and metrics. The counters, from {@code completedOperations} on,
 * start at 0 when the {@link Coordinator} opens and never decrease.
 *
 * @param state whether the member serves operations, and why not
 * @param reason explains the state in full sentences, and what to do about it
 * @param conflict describes other members that have an unrelated state, if there are any
 * @param voters the node ids of the voters, in ascending order
 * @param reachableVoters the voters that this member reaches and that count toward the majority
 * @param stateBytes the size of all maps and counters, as {@code maxStateBytes} counts it
 * @param maxStateBytes see {@link Coordinator.Builder#maxStateBytes}
 * @param heldLocks the locks and leaderships that this member holds
 * @param waitingLockRequests this member's other lock requests and candidates
 * @param pendingOperations this member's commands in flight
 * @param completedOperations the writes and linearizable reads that succeeded
 * @param notAppliedOperations those that the group did not apply; invalid arguments are not counted
 * @param unknownOperations those whose outcome is unknown
 * @param acquiredLocks the grants of locks and leaderships to this member
 * @param lostLocks the grants that ended without a release
 * @param listenerFailures the calls of listeners that threw
 */
public record CoordinatorStatus(
        State state,
        String reason,
        Optional<String> conflict,
        List<Integer> voters,
        List<Integer> reachableVoters,
        long stateBytes,
        long maxStateBytes,
        int heldLocks,
        int waitingLockRequests,
        int pendingOperations,
        long completedOperations,
        long notAppliedOperations,
        long unknownOperations,
        long acquiredLocks,
        long lostLocks,
        long listenerFailures) {
    /** Whether a member serves operations. */
    public enum State {
        /** The member is starting or catching up. Operations wait. */
        JOINING,
        /** The member has the current state and reaches a majority of the voters. */
        AVAILABLE,
        /** Too few voters are reachable. Operations fail immediately. */
        NO_MAJORITY,
        /**
         * Too many voters have lost their data. Operations fail until {@link Coordinator#continueAfterLoss}, or until
         * {@link Coordinator#startEmpty} if no copy is left.
         */
        STATE_LOST,
        /** Other members serve a state that was created separately. Operations fail immediately. */
        CONFLICT,
        /** The member's configuration contradicts the group's, so it has left. */
        REJECTED,
        /**
         * The disk, the node or a task failed, so the member has left. It returns by itself only from a full or hung
         * disk.
         */
        FAILED,
        /** The member was closed. */
        CLOSED
    }

    /** Returns how many more voters may fail before the majority is lost. It is 0 unless the member is available. */
    public int tolerableFailures() {
        return available() ? Math.max(0, reachableVoters.size() - (voters.size() / 2 + 1)) : 0;
    }

    /** Returns whether the state is {@link State#AVAILABLE}. */
    public boolean available() {
        return state == State.AVAILABLE;
    }
}
