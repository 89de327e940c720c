package carousel.blocks;

import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Application state that {@link ReplicatedState} replicates by applying the same commands in the same order on every
 * member.
 *
 * <p>Implementations must be deterministic: use only the state and the arguments, and no clocks, random numbers or
 * local settings. Calls are serialized. Synchronize any reads from other threads.
 *
 * <p>Methods run on a thread of their own, with no lock held. A call that blocks delays only this member, so it must
 * not wait for the result of a command. An {@link Error}, or an exception from {@link #load}, {@link #membersChanged} or
 * {@link #availabilityChanged}, makes this member leave the group. The other members continue.
 */
@ConsumerType
public interface StateMachine {
    /**
     * Applies a command. If this method throws a runtime exception, it must do so on all members. The sender's future
     * then fails with that exception; changes already made are not rolled back.
     *
     * @param sender the member that submitted the command
     * @param revision a number that increases with each change of the state. It keeps increasing after a restart of all
     *     members, provided that the clocks do not go back
     * @param bytes the command, read-only
     * @return the result for the sender
     */
    byte[] apply(GroupMember sender, long revision, ByteBuffer bytes);

    /**
     * Reports the current members after each change, provided that a majority is available. All members get this call
     * at the same position between commands. A member that restarts with the same process id is absent from one call
     * before it appears again.
     *
     * @param members the members, in ascending order
     * @param revision as for {@link #apply}
     */
    default void membersChanged(List<GroupMember> members, long revision) {}

    /**
     * Reports whether this member accepts commands. This event is local, so it must not change the replicated state.
     *
     * @param available false while this member is not part of a majority
     */
    default void availabilityChanged(boolean available) {}

    /**
     * Serializes the whole state for the data directory, or for a member that lacks it. If this method throws, this
     * member leaves the group in the first case, and the other member turns to another one in the second. It is also
     * called once for the initial state.
     */
    byte[] save();

    /**
     * Replaces the whole state with the result of {@link #save}. Called when this member has restarted, has joined or
     * has fallen behind. Stored states and commands outlive a deployment, so a new version must still read the old
     * ones.
     */
    void load(byte[] saved);
}
