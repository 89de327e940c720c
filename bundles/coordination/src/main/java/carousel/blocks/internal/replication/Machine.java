package carousel.blocks.internal.replication;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The deterministic state that a {@link Replica} replicates. All methods, including those of {@link Restore}, are
 * called one at a time on a thread that does nothing else, and with no lock held, unless they say otherwise. A call
 * that blocks delays only this member. A call that throws makes this member leave the group, except as described for
 * {@link #apply}.
 */
public interface Machine extends ChunkedSnapshots {
    /**
     * Applies a committed command. A runtime exception must occur on all members alike; it fails the sender's future.
     *
     * @param sender a member of the latest {@link #membersChanged} call
     * @param revision unique and increasing, so it can serve as a fencing token
     * @param command read-only; the machine may keep it
     * @return the result for the sender
     */
    byte[] apply(ReplicaMember sender, long revision, ByteBuffer command);

    /**
     * Returns whether a command, judging by the current state, passes something to another member that waits for it.
     * All voters then learn of its commit as early as its sender. The result affects only speed. Any thread may call
     * this method at any time, so it must not block, throw or run application code.
     */
    default boolean isHandOver(byte[] command) {
        return false;
    }

    /**
     * Returns whether {@link #apply} would take only microseconds for a command, and would run no application code. The
     * protocol thread may then apply it, which can be the node's event loop. That thread also calls this method, so it
     * must not block or throw.
     */
    default boolean isBrief(byte[] command) {
        return false;
    }

    /**
     * Reports whether the following commands have the meaning of this release, or that of release 0.8.0 (Z-16). All
     * members agree on that for each command. A new machine begins with the earlier meaning.
     */
    default void setUpgraded(boolean isUpgraded) {}

    /**
     * Reports the members after some have joined or departed. This is a replicated event. A departed incarnation never
     * returns, and none of its commands is applied afterwards.
     *
     * @param members in ascending order of their addresses
     */
    void membersChanged(List<ReplicaMember> members, long revision);

    /**
     * Reports that this member is up to date and part of a majority. This event is local. A change of the leader does
     * not interrupt availability.
     *
     * @param self the same as in the previous call if the group has not removed this member in the meantime
     */
    void available(ReplicaMember self);

    /** Reports the end of availability, also when the replica closes or fails. This event is local. */
    void unavailable();
}
