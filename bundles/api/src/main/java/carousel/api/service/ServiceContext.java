package carousel.api.service;

import carousel.api.loop.EventLoop;
import java.nio.ByteBuffer;
import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Gives an attached service access to the node. {@link #nodeId}, {@link #loop}, {@link #toleratedPauseMillis}, {@link
 * #hasSatellites} and {@link #clusterName} may be called from any thread, and the other methods only on the event loop.
 * No method blocks.
 */
@ProviderType
public interface ServiceContext {
    /** Returns this node's id. */
    int nodeId();

    /** Returns the node's event loop. */
    EventLoop loop();

    /** Returns whether the services have synchronised after the last ring change, so that messages may be sent. */
    boolean isSynchronised();

    /**
     * Sends a message to this service on all members, including this node. Sending is allowed inside {@link
     * ClusterService#syncProcess} and while {@link #isSynchronised} is true.
     *
     * @param header the first part of the message, starting with its {@link RequestHeader}; the buffer is copied and
     *     not modified
     * @param payload the second part, which may be empty; the buffer is copied and not modified
     * @return false if a synchronisation is running or the queue is full. Retry in {@link ClusterService#synchronised}
     *     or {@link ClusterService#sendQueueAvailable}
     * @throws IllegalArgumentException if the message is longer than {@link carousel.api.internal.totem.Totem#MAX_MESSAGE_BYTES}
     */
    boolean multicast(ByteBuffer header, ByteBuffer payload);

    /**
     * Sends a message like {@link #multicast}, on behalf of a node outside the ring. All members see that node as the
     * sender.
     *
     * @param senderNodeId the sender's id, which must not be 0 or the id of a member
     * @throws UnsupportedOperationException if this node cannot send for other nodes
     */
    default boolean multicastAs(int senderNodeId, ByteBuffer header, ByteBuffer payload) {
        throw new UnsupportedOperationException("This node cannot send messages on behalf of other nodes.");
    }

    /**
     * Discards this node's unsent messages for all satellites except these. Call it only while the services synchronise
     * in a ring to which no other member has come with this node.
     */
    default void retainForeignSenders(Set<Integer> nodeIds) {}

    /**
     * Returns the ids of the services that a ring member runs, as it announced them in the current or last
     * synchronisation. The set is empty for a node that is not a member, and omits services that
     * {@linkplain ClusterService#needsBarrier need no barrier}.
     */
    default Set<Integer> servicesOf(int nodeId) {
        return Set.of();
    }

    /**
     * Returns how long this node may be paused or cut off without being removed, or 0 if that is unknown. Unlike the
     * time in {@link NodeControl#lease}, it depends only on the configuration, and every ring tolerates it.
     */
    default long toleratedPauseMillis() {
        return 0;
    }

    /** Returns whether the running configuration has the section {@code satellites}. */
    default boolean hasSatellites() {
        return false;
    }

    /**
     * Returns whether this node limits a process group to 128 members. That is false for the groups in {@code
     * totem.large_groups}, and on a satellite, whose parent decides.
     */
    default boolean isGroupLimited(String group) {
        return false;
    }

    /** Returns {@code totem.cluster_name}, or the empty string if the cluster has no name. */
    default String clusterName() {
        return "";
    }

    /** Returns the interface for inspecting, reconfiguring and stopping the node. */
    NodeControl control();
}
