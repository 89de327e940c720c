package carousel.api.cpg;

import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives the messages and membership changes of a process group. All members in the same partition see them in the
 * same order.
 *
 * <p>The callbacks of one session never run concurrently. They run on the threads that the {@link JoinRequest} selects.
 * An exception from a callback is logged and does not end the session.
 */
@ConsumerType
public interface GroupListener {
    /**
     * Handles a message that was sent to the group. A member also receives its own messages.
     *
     * @param sender the member that sent the message
     * @param message the read-only payload, between position and limit. The listener may keep the buffer, unless it
     *     runs {@linkplain JoinRequest#onLoop on the event loop}
     */
    void delivered(GroupMember sender, ByteBuffer message);

    /**
     * Handles a change in the group's membership. The first call reports this member's own join.
     *
     * <p>When the local node stops, all members, including this one, are reported as having left with the reason
     * NODEDOWN. When a node starts again, the first call again reports this member's own join.
     */
    default void membershipChanged(GroupChange change) {}

    /** Handles a new ring. Called after the group membership changes that the new ring caused. */
    default void ringChanged(RingId ring, List<Integer> members) {}

    /** Signals that {@link CpgSession#offer} may accept a message again after it rejected one. */
    default void sendQueueAvailable() {}

    /**
     * Signals that the session has ended although the application did not close it. This is the last callback. A
     * session ends in these cases:
     *
     * <ul>
     *   <li>The cpg bundle stopped.
     *   <li>The group was {@linkplain Cpg#MAX_GROUP_MEMBERS full} when the session joined it, when its ring merged with
     *       another, or when its satellite found a parent.
     *   <li>This listener's backlog exceeded 1/4 of the Java heap.
     *   <li>The backlogs of all listeners on the node exceeded 3/8 of the heap, and this listener had the largest.
     *   <li>The group's partially received large messages did not fit into 3/8 of the heap.
     * </ul>
     *
     * <p>In the last three cases, the backlog is discarded and the member leaves the group. A member also leaves if its
     * executor rejects a task, but then this method cannot be called. A listener that was registered as a service
     * receives no callback after it is unregistered.
     *
     * @param reason a message that explains why the session ended
     */
    default void sessionEnded(String reason) {}
}
