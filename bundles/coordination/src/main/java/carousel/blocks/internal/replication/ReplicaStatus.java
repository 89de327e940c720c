package carousel.blocks.internal.replication;

import carousel.api.cpg.GroupMember;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member's view of its group, for health checks and metrics.
 *
 * @param reason explains the state in full sentences, and what to do about it
 * @param conflict describes members of the group that have an unrelated state or protocol, or null if there are none
 * @param self this member, or null while the group has not admitted it
 * @param voters the node ids of the voters
 * @param presentVoters the voters that are reachable and count toward the majority
 * @param leader the node id of the leader, or 0 if there is none
 * @param logBytes the heap that the log occupies
 * @param members the reachable members, including this one and those that do not vote
 * @param sessionNodes the nodes that have a member with a committed session, in ascending order
 * @param addresses the committed addresses
 * @param revision the revision of the last committed entry, which is at least that of the last applied one
 */
public record ReplicaStatus(
        State state,
        String reason,
        @Nullable String conflict,
        @Nullable ReplicaMember self,
        List<Integer> voters,
        List<Integer> presentVoters,
        int leader,
        long term,
        long commitIndex,
        long appliedIndex,
        int pendingCommands,
        long logBytes,
        List<GroupMember> members,
        List<Integer> sessionNodes,
        NodeAddresses addresses,
        long revision) {
    /** Returns this status for a member that has left its group. */
    public ReplicaStatus afterLeaving(State finalState, String why) {
        return new ReplicaStatus(
                finalState,
                why,
                null,
                null,
                voters,
                List.of(),
                0,
                term,
                commitIndex,
                appliedIndex,
                pendingCommands,
                logBytes,
                List.of(),
                List.of(),
                addresses,
                revision);
    }

    /** Whether a member serves requests, and why not. */
    public enum State {
        /** The member is starting or catching up. Operations wait. */
        JOINING,
        AVAILABLE,
        /** Too few voters are reachable. Operations fail immediately. */
        NO_MAJORITY,
        /** Too many voters have lost their state. Operations fail until {@link Replica#continueAfterLoss}. */
        STATE_LOST,
        /** Other members serve a state that was bootstrapped separately. Operations fail immediately. */
        CONFLICT,
        /** The member's configuration or cluster name contradicts the group's, so it has left. */
        REJECTED,
        /**
         * The disk, the state machine or the group session failed, or the member has diverged, so it has left. It returns
         * by itself only from a full or hung disk.
         */
        FAILED,
        CLOSED;

        /** Returns whether the member has left its group. */
        public boolean isFinal() {
            return this == REJECTED || this == FAILED || this == CLOSED;
        }
    }
}
