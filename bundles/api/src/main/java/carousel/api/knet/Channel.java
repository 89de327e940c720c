package carousel.api.knet;

import carousel.api.internal.knet.Knet;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Sends messages over the links, bypassing the ring. Delivery is unordered and unreliable. Use a channel only on the
 * event loop.
 */
@ProviderType
public interface Channel extends AutoCloseable {
    /**
     * Returns whether the transport carries this channel. If not, as with udp and udpu, all messages are dropped. On a
     * satellite, the result can change with the parent.
     */
    default boolean isSupported() {
        return true;
    }

    /**
     * Sends a message to every reachable peer.
     *
     * @param message 1 to {@link Knet#MAX_MESSAGE_BYTES} bytes between position and limit. The buffer is not modified
     *     and can be reused when the method returns
     */
    void broadcast(ByteBuffer message);

    /**
     * Sends a message to one peer, with the same rules for the buffer as {@link #broadcast}. The message is dropped if
     * the host is unreachable, unknown or this node.
     */
    void unicast(int hostId, ByteBuffer message);

    /** Closes the channel. Later messages are dropped. */
    @Override
    void close();
}
