package carousel.api.transport;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Receives the packets and errors of an endpoint. A transport must call it only on the event loop. No method blocks.
 */
@ConsumerType
public interface TransportListener {
    /**
     * Handles a received packet.
     *
     * @param packet at least one byte between position and limit. The listener may modify the buffer, and does not use
     *     it after the call
     * @param source the sender's address and port
     */
    void received(ByteBuffer packet, InetSocketAddress source);

    /**
     * Reports that a packet was too long for the local interface or the path.
     *
     * @param link the link on which it was sent
     * @param packetSizeBytes its length without IP and transport headers. If a router does not identify the packet,
     *     pass the shortest length that the router would reject
     * @param pathMtuBytes the largest IP packet that is known to pass, or 0 if unknown
     */
    void packetTooLong(TransportLink link, int packetSizeBytes, int pathMtuBytes);

    /**
     * Reports that the peer is unreachable, for example after an ICMP error. The link goes down until heartbeats
     * succeed again.
     */
    void unreachable(TransportLink link, String reason);

    /**
     * Reports that the peer's port is closed, or that a firewall has rejected a packet. This has the effect of {@link
     * #unreachable}, which the default calls.
     */
    default void portClosed(TransportLink link, String reason) {
        unreachable(link, reason);
    }

    /** Reports a connection that was rejected because the peer has a different key. The transport itself logs it. */
    default void authenticationFailed(InetSocketAddress peer) {}

    /**
     * Reports an unexpected exception or error in one of the transport's own tasks, which the node would otherwise not
     * notice. The node reports the provider as failed, and uses the next one if there is any. It does not blame the
     * transport for what {@link #received} has thrown. Keep the endpoint working as far as possible, until it is closed.
     *
     * <p>The default logs the cause.
     */
    default void failed(Throwable cause) {
        System.getLogger(TransportListener.class.getName())
                .log(System.Logger.Level.ERROR, "A transport has failed", cause);
    }
}
