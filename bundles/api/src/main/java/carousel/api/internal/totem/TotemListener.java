package carousel.api.internal.totem;

import carousel.api.totem.Lease;
import carousel.api.totem.LeaseListener;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives the events of a ring member. Methods are called on the event loop and must not block. They may call the
 * {@link Totem} instance.
 */
@ConsumerType
public interface TotemListener {
    /**
     * Handles a message, in the order that all members agreed on.
     *
     * @param group the message group
     * @param senderNodeId the node that sent the message
     * @param message the bytes after the group header, between position and limit, in little-endian order; valid only
     *     during the call
     */
    void delivered(MessageGroup group, int senderNodeId, ByteBuffer message);

    /**
     * Handles a membership change. All members that move together to the new ring see it at the same position in the
     * message order.
     */
    void configurationChanged(ConfigurationChange change);

    /** Signals that the token was forwarded. Called only while enabled by {@link Totem#wantTokenSteps}. */
    void tokenSent();

    /** Signals that {@link Totem#multicast} would accept a message again after it rejected one. */
    void sendQueueAvailable();

    /**
     * Signals that the member has stopped, because an invariant was violated or the ring sequence number could not be
     * stored.
     */
    void failed(Throwable cause);

    /** Handles a change of {@link Totem#lease}, as {@link LeaseListener#leaseChanged} describes. */
    default void leaseChanged(Lease lease) {}
}
