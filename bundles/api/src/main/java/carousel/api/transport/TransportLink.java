package carousel.api.transport;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Sends packets from an endpoint to one remote address. Methods are called only on the event loop and must not block.
 */
@ConsumerType
public interface TransportLink extends AutoCloseable {
    /** Returns the address that packets are sent to. */
    InetSocketAddress remoteAddress();

    /** Returns whether packets can be sent now. A connectionless transport always returns true. */
    boolean isConnected();

    /**
     * Sends the consecutive packets between the buffer's position and limit. These are the fragments of one frame, laid
     * out so that a single system call with segmentation can send them.
     *
     * <p>The bytes must be sent or copied before the method returns, and the buffer's position and limit must not
     * change. Delivery is not guaranteed. Report a packet that is too long for the path with {@link
     * TransportListener#packetTooLong}.
     *
     * @param packets the packets, preferably in a direct buffer
     * @param packetSizeBytes the length of each packet, at least 1; the last packet may be shorter
     */
    void send(ByteBuffer packets, int packetSizeBytes);

    /**
     * Returns the number of packets that this link has dropped because the operating system rejected them or a queue
     * was full.
     */
    default long lostPackets() {
        return 0;
    }

    /** Returns the number of packets for which this link had to retry the send. */
    default long retriedPackets() {
        return 0;
    }

    /**
     * Replaces the connection because the peer has stopped responding. Data queued on the old connection would arrive
     * late, and the connection could stall for minutes. The default does nothing, which suits connectionless
     * transports.
     */
    default void reconnect() {}

    /** Closes the link. Later calls of {@link #send} do nothing. */
    @Override
    void close();
}
