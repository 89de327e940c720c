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
 * <p>Methods must return quickly and must not wait for the result of a command. A blocked call stops this member, and
 * stops all members after the next membership change.
 */
@ConsumerType
public interface StateMachine {
    /**
     * Applies a command. If this method throws a runtime exception, it must do so on all members. The sender's future
     * then fails with that exception; changes already made are not rolled back.
     *
     * @param sender the member that submitted the command
     * @param stamp a number that increases with each change of the state. It keeps increasing after a restart of all
     *     members, provided that the nodes keep their state directories
     * @param bytes the command, read-only
     * @return the result for the sender
     */
    byte[] apply(GroupMember sender, long stamp, ByteBuffer bytes);

    /**
     * Reports the current members after each change of the group or the ring, provided that they form a majority. All
     * members get this call at the same position between commands.
     *
     * @param members the members, in ascending order
     * @param stamp as for {@link #apply}
     */
    default void membersChanged(List<GroupMember> members, long stamp) {}

    /**
     * Reports whether this member accepts commands. This event is local, so it must not change the replicated state.
     *
     * @param available false while this member is not part of a majority
     */
    default void availabilityChanged(boolean available) {}

    /** Serializes the whole state for a member that lacks it. Must not throw, or commands stall on all members. */
    byte[] save();

    /**
     * Replaces the whole state with the result of another member's {@link #save}. Called when this member has joined or
     * has fallen behind. Must not throw, or this member does not become ready.
     */
    void load(byte[] saved);
}
