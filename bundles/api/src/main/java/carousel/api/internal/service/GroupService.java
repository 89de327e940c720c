package carousel.api.internal.service;

import carousel.api.internal.totem.MessageGroup;
import carousel.api.service.ClusterService;
import carousel.api.service.ServiceContext;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A cluster service that also sends and receives the messages of a Totem message group, such as {@link
 * MessageGroup#YKD} (totem-wire 12.7). These messages have no request header, so they cannot be routed by service id.
 * Message groups are unrelated to process groups.
 */
@ConsumerType
public interface GroupService extends ClusterService {
    /** Sends messages to the service's message group. Use it only on the event loop. */
    @FunctionalInterface
    interface Sender {
        /**
         * Sends a message to all members, including this node. This is allowed whenever {@link
         * ServiceContext#multicast} is.
         *
         * @param message the message; the buffer is copied and not modified
         * @return false if sending is not allowed now or the queue is full. Retry in {@link
         *     ClusterService#syncProcess}, {@link ClusterService#synchronised} or {@link
         *     ClusterService#sendQueueAvailable}
         */
        boolean multicast(ByteBuffer message);
    }

    /** Returns the message group of this service. */
    MessageGroup group();

    /**
     * Provides the sender for the group, which is valid until the service is detached. Called before {@link #attach}.
     */
    void openGroup(Sender sender);

    /**
     * Handles a message that was sent to the group.
     *
     * @param senderNodeId the node that sent the message
     * @param message the message, between position and limit; valid only during the call
     */
    void deliverToGroup(int senderNodeId, ByteBuffer message);
}
