package carousel.api.internal.cpg;

import carousel.api.cpg.GroupChange.Reason;
import java.nio.ByteBuffer;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Lets satellites take part in process groups through this node. A satellite is a node outside the ring with its own
 * cpg service. That service receives the ring's cpg messages (service 2) in order, and sends its own through this
 * interface under the satellite's node id. To other nodes, a satellite's processes are ordinary group members.
 *
 * <p>The cpg bundle registers this service. Call its methods only on the event loop.
 */
@ProviderType
public interface GroupRelay {
    /** Sets the listener that forwards messages to the satellites, until {@link #removeListener} is called. */
    void setListener(RelayListener listener);

    /** Removes the listener and dismisses all remaining satellites with {@link Reason#NODEDOWN}. */
    void removeListener();

    /**
     * Starts serving a satellite. First, this node sends a leave for each of its processes that a group still lists,
     * and then the group joins of its present processes. When the ring has delivered them, the listener receives the
     * current ring and the members of the satellite's groups at that point in the message order, and then their changes.
     * The satellite sends a {@link CpgWireFormat#MEMBERS_QUERY} for other groups.
     *
     * @param nodeId the satellite's id, which no ring member or other satellite may have
     * @param joins the group join messages of the satellite's processes, as its cpg service sent them earlier
     * @throws carousel.api.CorosyncException MESSAGE_ERROR if one of the messages is not a group join; the satellite is
     *     then not admitted
     */
    void admit(int nodeId, List<ByteBuffer> joins);

    /** Sends the current ring and the members of its groups to a satellite again, as after {@link #admit}. */
    void resendState(int nodeId);

    /**
     * Sends a message from a satellite's cpg service to the ring.
     *
     * @param message the message, starting at its request header; the buffer is copied and not modified
     * @return false if a synchronisation is in progress, the send queue is full or the satellite is not admitted.
     *     {@link RelayListener#sendQueueAvailable} signals when to retry
     * @throws carousel.api.CorosyncException MESSAGE_ERROR if a satellite's cpg service would never send such a message
     */
    boolean multicast(int nodeId, ByteBuffer message);

    /**
     * Sets whether the listener has fallen behind with forwarding. While it has, {@link #multicast} returns false, and
     * this node's applications wait before they send to a group that has a member on one of its satellites.
     */
    void setCongested(boolean isCongested);

    /** Prepares this node to route the datagrams of satellites. Returns false if its transport cannot carry them. */
    boolean enableDatagrams();

    /**
     * Routes a datagram from a satellite's cpg service, also while the ring is changing. It is dropped if it is
     * malformed, or if its sender is not a process of that satellite in the group.
     *
     * @param datagram the datagram with its header; the buffer is neither modified nor kept
     */
    void routeDatagram(int nodeId, ByteBuffer datagram);

    /**
     * Moves satellites to another parent, so that they miss no message and their processes stay in their groups. It
     * sends a mark to the ring, after the messages that {@link #multicast} has accepted. The satellites must send no
     * further ones here. At the mark, this node's listener receives {@link RelayListener#departed}, and that of the
     * other parent {@link RelayListener#arrived}.
     *
     * @param satellites the node ids of admitted satellites that have subscribed to their groups
     */
    void move(List<Integer> satellites, int parentId);

    /**
     * Stops serving a satellite that is now attached to another ring node. Its processes stay in their groups. Does
     * nothing if this node has not admitted the satellite.
     */
    void handOver(int nodeId);

    /**
     * Removes a satellite. Its processes leave their groups with the given reason. Does nothing if the satellite is not
     * admitted here.
     */
    void dismiss(int nodeId, Reason reason);
}
