package carousel.api.service;

import carousel.api.loop.EventLoop;
import java.nio.ByteBuffer;
import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/** What the engine offers an attached service. */
@ProviderType
public interface ServiceContext {
    /** This node's id. */
    int nodeId();

    /** The node's loop. */
    EventLoop loop();

    /** Whether a synchronisation is complete, so that messages may be sent. */
    boolean isSynchronised();

    /**
     * Sends an executive message to all members, this one included. Within {@link ClusterService#syncProcess} always allowed,
     * else only while {@link #isSynchronised}.
     *
     * @param header the message from its request header on; copied, left as it was
     * @param payload what follows it; copied, left as it was; may be empty
     * @return false when a synchronisation runs or the queue has no room: {@link ClusterService#synchronised} or
     *     {@link ClusterService#sendQueueAvailable} tells when to try again
     * @throws IllegalArgumentException when the message is longer than the ring allows
     */
    boolean multicast(ByteBuffer header, ByteBuffer payload);

    /**
     * Sends as {@link #multicast} does, in the name of a node outside of the ring: every member is told that node's id as the sender's.
     *
     * @param senderNodeId not 0, and no member's
     */
    default boolean multicastAs(int senderNodeId, ByteBuffer header, ByteBuffer payload) {
        throw new UnsupportedOperationException("This node speaks for itself alone.");
    }

    /**
     * Returns the ids of the services that a ring member listed in the current or last synchronisation. The set is
     * empty for other nodes.
     */
    default Set<Integer> servicesOf(int nodeId) {
        return Set.of();
    }

    /** For services that steer the node. */
    NodeControl control();
}
