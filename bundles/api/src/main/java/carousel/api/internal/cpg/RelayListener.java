package carousel.api.internal.cpg;

import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Forwards ring changes and cpg messages from a {@link GroupRelay} to the satellites. Methods are called on the event
 * loop during delivery and must not block, because the whole ring waits for them.
 */
@ConsumerType
public interface RelayListener {
    /**
     * Signals that a new ring has formed and its members are about to synchronise their groups. No messages can be sent
     * until they have finished.
     *
     * @param satellites the node ids of the satellites to notify
     * @param transitional the members that were also in this node's previous ring
     * @param members all members of the new ring
     */
    void ringChanging(List<Integer> satellites, List<Integer> transitional, List<Integer> members, RingId ring);

    /**
     * Handles a delivered message of the cpg service.
     *
     * @param satellites the node ids of the recipients. For a message to a group, these are the satellites that have a
     *     process in the group
     * @param senderNodeId a ring member or a satellite, or 0 if the message lists all members of a group
     * @param message the message, starting at its request header; valid only during the call
     */
    void delivered(List<Integer> satellites, int senderNodeId, ByteBuffer message);

    /** Signals that the groups are synchronised. The messages delivered since {@link #ringChanging} now take effect. */
    void ringChanged(List<Integer> satellites);

    /**
     * Sends a datagram to a satellite, or drops it.
     *
     * @param datagram the datagram with its header; valid only during the call
     */
    default void datagramReceived(int satellite, ByteBuffer datagram) {}

    /** Signals that satellites have received all messages before the mark of their {@link GroupRelay#move}. */
    default void departed(List<Integer> satellites) {}

    /**
     * Signals that a satellite's {@link GroupRelay#move} would leave a gap, or that another parent has taken the
     * satellite while this node was outside the ring. The listener must disconnect it.
     */
    default void departureFailed(int satellite) {}

    /**
     * Offers a satellite that another parent has moved to this node. Its messages begin with the next call.
     *
     * @return false if the listener cannot serve the satellite, whose processes then leave their groups
     */
    default boolean arrived(int satellite) {
        return false;
    }

    /** Signals that {@link GroupRelay#multicast} may accept a message again after it rejected one. */
    void sendQueueAvailable();
}
