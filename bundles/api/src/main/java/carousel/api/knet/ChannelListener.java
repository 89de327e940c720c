package carousel.api.knet;

import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/** Receives the messages that peers send on a {@link Channel}. */
@ConsumerType
@FunctionalInterface
public interface ChannelListener {
    /**
     * Handles a message. Called on the event loop; must not block.
     *
     * @param sourceHostId the node that sent the message
     * @param message the payload, between position and limit; valid only during the call
     */
    void received(int sourceHostId, ByteBuffer message);
}
