package carousel.api.cpg;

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
    default void setListener(RelayListener listener) {
        carryBy(listener);
    }

    /**
     * Calls {@link #setListener}. An implementation must override one of the two methods.
     *
     * @deprecated use {@link #setListener}
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester")
    default void carryBy(RelayListener listener) {
        setListener(listener);
    }

    /** Removes the listener and dismisses all remaining satellites with {@link Reason#NODEDOWN}. */
    default void removeListener() {
        end();
    }

    /**
     * Calls {@link #removeListener}. An implementation must override one of the two methods.
     *
     * @deprecated use {@link #removeListener}
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester")
    default void end() {
        removeListener();
    }

    /**
     * Starts serving a satellite. First, this node sends a leave for each of its processes that a group still lists,
     * and then the group joins of its present processes. When the ring has delivered them, the listener receives the
     * current ring and the members of all groups at that point in the message order, and then every change.
     *
     * @param nodeId the satellite's id, which no ring member or other satellite may have
     * @param joins the group join messages of the satellite's processes, as its cpg service sent them earlier
     * @throws carousel.api.CorosyncException MESSAGE_ERROR if one of the messages is not a group join; the satellite is
     *     then not admitted
     */
    void admit(int nodeId, List<ByteBuffer> joins);

    /**
     * Starts serving a satellite, like {@link #admit(int, List)}.
     *
     * @param subscribes whether the satellite needs only the members and changes of the groups that its processes join,
     *     because it can send a {@link CpgWireFormat#MEMBERS_QUERY} for the others
     */
    default void admit(int nodeId, List<ByteBuffer> joins, boolean subscribes) {
        admit(nodeId, joins);
    }

    /** Sends the current ring and the members of all groups to a satellite again, as after {@link #admit}. */
    default void resendState(int nodeId) {
        tellAgain(nodeId);
    }

    /**
     * Calls {@link #resendState}. An implementation must override one of the two methods.
     *
     * @deprecated use {@link #resendState}
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester")
    default void tellAgain(int nodeId) {
        resendState(nodeId);
    }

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
    default void setCongested(boolean isCongested) {}

    /** Prepares this node to route the datagrams of satellites. Returns false if its transport cannot carry them. */
    default boolean enableDatagrams() {
        return false;
    }

    /**
     * Routes a datagram from a satellite's cpg service, also while the ring is changing. It is dropped if it is
     * malformed, or if its sender is not a process of that satellite in the group.
     *
     * @param datagram the datagram with its header; the buffer is neither modified nor kept
     */
    default void routeDatagram(int nodeId, ByteBuffer datagram) {}

    /**
     * Moves satellites to another parent, so that they miss no message and their processes stay in their groups. It
     * sends a mark to the ring, after the messages that {@link #multicast} has accepted. The satellites must send no
     * further ones here. At the mark, this node's listener receives {@link RelayListener#departed}, and that of the
     * other parent {@link RelayListener#arrived}.
     *
     * @param satellites the node ids of admitted satellites that have subscribed to their groups
     * @throws UnsupportedOperationException if this relay cannot move satellites
     */
    default void move(List<Integer> satellites, int parentId) {
        throw new UnsupportedOperationException("This relay cannot move satellites.");
    }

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
