package carousel.api.totem;

import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * What the ring needs below it: unreliable, unordered datagrams of up to 65536 bytes (totem-protocol 17). A network implements {@link
 * #unicast} and {@link #broadcast}.
 */
@ConsumerType
public interface TotemNetwork {
    /**
     * Sends to every configured node.
     *
     * @param datagram taken before the call returns, left as it was
     * @param loopback whether this node gets it too, in a later turn of the loop
     */
    default void broadcast(ByteBuffer datagram, boolean loopback) {
        multicast(datagram, loopback); // of a network that was written for version 1.0 of this package
    }

    /**
     * Sends to every configured node.
     *
     * @deprecated is called {@link #broadcast} now; "multicast" is what the ring does with messages
     */
    @Deprecated(since = "0.1.0")
    default void multicast(ByteBuffer datagram, boolean loopback) {
        broadcast(datagram, loopback);
    }

    /** Sends to one node, this one included (then in a later turn of the loop). */
    void unicast(int nodeId, ByteBuffer datagram);

    /** The longest datagram that is sent at the least cost: messages are packed into none longer. Longer ones are sent all the same. Never changes. */
    default int preferredDatagramBytes() {
        return Integer.MAX_VALUE;
    }
}
